/** The lab's public interface for the CLI, the demo and the tests. */
export { labUp } from './up.ts';
export { labDown } from './down.ts';
export { labStatus, openLab, type Container, type Lab } from './handle.ts';

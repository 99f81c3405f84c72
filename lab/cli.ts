/** What `cpr lab` and `cpr demo` use. They get it from `loadLab`. */
export { faultNamed, faultsOf, whyNotApplicable } from './faults/index.ts';
export { hostProblem, thisMachine, unsupportedHostReason } from './host/requirements.ts';
export { labDown, labStatus, labUp, openLab } from './lab.ts';
export { sshConfigPath } from './node/ssh.ts';

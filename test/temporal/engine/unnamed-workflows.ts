/** Only what serves the runbooks without a workflow of their own, which Temporal finds as the default export. */
// oxlint-disable-next-line import/no-default-export -- the SDK looks for it under this name
export { default } from '../../../workflows/index.ts';

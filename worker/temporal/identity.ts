import { hostname } from 'node:os';

/** This process's identity in histories and poller lists. The version is appended. */
export const ownIdentity = `cpr-worker/${hostname()}/${process.pid}`;

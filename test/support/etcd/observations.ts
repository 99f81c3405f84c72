/** The simulator's observation of three healthy members. Tests change one thing in it. */
export * from '../../../activities/simulator/observations/etcd.ts';

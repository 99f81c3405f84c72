/** The simulator's look at three healthy members. A test's fixture is this, minus one thing. */
export * from '../../../simulator/observations/etcd.ts';

/** The programs on a master, and what they report about themselves. The same for a live cluster and an archive. */

/** Each runs as a static pod, in a container of the same name. */
export const components = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

export type Component = (typeof components)[number];
export type Program = Component | 'kubelet' | 'runtime';

export function isComponent(name: string): name is Component {
  return components.some((component) => component === name);
}

/** The component that a static pod runs. OpenShift prefixes only the scheduler's pod name. */
export function componentOfPod(pod: string, node: string): Component | undefined {
  return components.find((name) => pod === `${name}-${node}` || pod === `openshift-${name}-${node}`);
}

export interface Programs {
  /** When these were read, ISO 8601, by the same clock as their timestamps. */
  at: string;
  /** The newest instance of each static pod container. Absent if the container runtime or the archive lists none. */
  containers?: ContainerState[];
  /** The error that ends each component's newest log. Only read if the containers could not be listed. */
  fatalErrors?: Partial<Record<Component, string>>;
  /** Recent warnings and errors, with repetitions merged. */
  errors: LoggedError[];
  /** Reading a log failed or timed out, so `errors` may be incomplete. */
  hasUnreadLogs?: true;
}

export interface ContainerState {
  namespace: string;
  pod: string;
  name: string;
  running: boolean;
  restarts: number;
  /** When the running instance was created, ISO 8601. */
  startedAt?: string;
  /** Why it cannot start, if the pod status says so: `ImagePullBackOff: …`. */
  waiting?: string;
  /** Absent if the container has not exited recently. */
  lastExit?: Exit;
}

export interface Exit {
  code: number;
  /** `Error`, `Completed`, `OOMKilled`. */
  reason: string;
  at: string;
  /** The log line that explains the exit, if any. */
  error?: string;
}

export interface LoggedError {
  program: Program;
  /** The latest occurrence, without the log line's header. */
  message: string;
  count: number;
  firstAt: string;
  lastAt: string;
  /** It was still being repeated when the log was read. */
  ongoing: boolean;
}

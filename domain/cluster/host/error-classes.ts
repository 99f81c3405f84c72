import type { LoggedError, Program } from './programs.ts';

/**
 * Healthy control planes log errors all the time. These classes mean that a program cannot do part of its job,
 * even though it runs and passes its health check. They match the failed operation, not the reason for the failure.
 */
interface ErrorClass {
  programs: readonly Program[];
  pattern: RegExp;
  /** Harmless errors that match the pattern. */
  except?: RegExp;
}

const controllers = ['kube-controller-manager', 'kube-scheduler'] as const;

/**
 * Connection errors are ignored, because cpr probes connections directly, and every restart leaves them in the logs.
 */
const connectionErrors =
  'connection refused|connection reset|connection lost|no route to host|timeout|deadline exceeded|context canceled|EOF|GOAWAY|is shutting down|request timed out|leader changed|no leader';
const staleWatch = 'too old resource version|has been compacted|Too large resource version';

/** Operations on one pod, container or volume. The operation is matched too, because a long message loses its last fields. */
const aboutWorkload = [
  /\bpod=|\bpod "|Pod"|container "|\b(?:podSandboxID|containerID|containerName)=/,
  /\b(?:Create|Start|Stop|Remove|Checkpoint)Container\b|UpdateContainerResources|\bExecSync\b/,
  /Container creation error|[Cc]ontainer start failed|start failed in pod|&Container\{|Error syncing pod|[Mm]ountVolume\./,
];

const controlPlanePod =
  '(openshift-)?(etcd|kube-(apiserver|controller-manager|scheduler))-(?!guard|operator)';

/** An error belongs to the first class that matches it. */
const errorClasses = {
  conversion: { programs: ['kube-apiserver', ...controllers], pattern: /conversion webhook for / },
  webhook: { programs: ['kube-apiserver'], pattern: /Failed calling webhook, failing closed/ },
  webhookFailingOpen: { programs: ['kube-apiserver'], pattern: /Failed calling webhook, failing open/ },
  storage: {
    programs: ['kube-apiserver'],
    pattern: /cacher \(.*\): unexpected ListAndWatch error|unable to transform key|failed to decrypt/,
    except: new RegExp(`${staleWatch}|etcdserver: |context canceled|deadline exceeded`),
  },
  leaderElection: {
    programs: controllers,
    pattern:
      /error retrieving (resource|lease) lock|Failed to update (lock|lease)(?! optimistically)|error initially creating/i,
  },
  informer: {
    programs: controllers,
    pattern: /Failed to watch|failed to list/,
    // The garbage collector keeps watching a deleted CRD.
    except: new RegExp(`${connectionErrors}|${staleWatch}|PartialObjectMetadata`),
  },
  denied: {
    programs: controllers,
    pattern: /User "system:(kube-|serviceaccount:kube-system:)[^"]*" cannot|[ "]Unauthorized/,
  },
  resources: {
    programs: ['etcd', 'kube-apiserver', ...controllers, 'kubelet', 'runtime'],
    pattern: /no space left on device|too many open files|read-only file system|cannot allocate memory/,
    except: new RegExp(aboutWorkload.map(({ source }) => source).join('|')),
  },
  sandbox: {
    programs: ['kubelet'],
    // Only control plane pods match. They use the host's network, so the network plugin cannot be the reason.
    pattern: new RegExp(`Failed to create sandbox for pod.* pod="[\\w-]+/${controlPlanePod}`),
  },
  container: {
    programs: ['kubelet'],
    pattern: new RegExp(`start failed in pod ${controlPlanePod}.*(Create|Run)ContainerError`),
  },
  image: {
    programs: ['kubelet'],
    pattern:
      /"StartContainer" for "(etcd|kube-(apiserver|controller-manager|scheduler))" with (ErrImage|ImagePull|InvalidImage)/,
  },
  rejectedClient: {
    programs: ['etcd'],
    pattern: /rejected connection(?! on peer).*(x509: |client didn't provide a certificate)/,
  },
  manifest: { programs: ['kubelet'], pattern: /Could not process manifest file/ },
  mirrorPod: { programs: ['kubelet'], pattern: /Failed creating a mirror pod/ },
  authentication: { programs: ['kube-apiserver'], pattern: /Unable to authenticate the request/ },
  slowDisk: { programs: ['etcd'], pattern: /slow fdatasync/ },
  clockDrift: { programs: ['etcd'], pattern: /prober found high clock drift/ },
} satisfies Record<string, ErrorClass>;

export type ErrorClassName = keyof typeof errorClasses;

const classes = Object.entries<ErrorClass>(errorClasses) as [ErrorClassName, ErrorClass][];

export function errorClassOf({
  program,
  message,
}: Pick<LoggedError, 'program' | 'message'>): ErrorClassName | undefined {
  return classes.find(
    ([, { programs, pattern, except }]) =>
      programs.includes(program) && pattern.test(message) && !except?.test(message),
  )?.[0];
}

/** A burst of errors is normal while a program or its peer starts. */
export function isPersistent({ count, firstAt, lastAt, ongoing }: LoggedError): boolean {
  return ongoing && count >= 3 && Date.parse(lastAt) - Date.parse(firstAt) >= 15_000;
}

const connectionError = new RegExp(
  `${connectionErrors}|closed network connection|dial tcp|leaderelection lost|to connect|resolve host|timed out`,
  'i',
);

/** The error says that another component did not respond. */
export function isAboutConnection(message: string): boolean {
  return connectionError.test(message);
}

const crioStorageError =
  /layer not known|recreating the missing symlinks|\/containers\/storage\/overlay\S*:? .*(invalid argument|no such file|too many levels|invalid character|unexpected end|cannot unmarshal|readObjectStart|ReadArrayCB)/;

/** Whether files in CRI-O's storage are lost or garbled. A bad disk or a wrong mount has similar errors, but another remedy. */
export function isCrioStorageError(message: string): boolean {
  return (
    crioStorageError.test(message) &&
    !/no space left|read-only file|input\/output error| to rootfs /.test(message)
  );
}

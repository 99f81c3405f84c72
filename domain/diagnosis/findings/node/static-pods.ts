import { errorClassOf } from '../../../cluster/host/error-classes.ts';
import {
  type Component,
  components,
  type ContainerState,
  type LoggedError,
  type Program,
} from '../../../cluster/host/programs.ts';
import type { FailingPod, MasterObservation, Observation } from '../../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { listOf } from '../../../text.ts';
import { commandsFor, loggedFact, ownErrorsOf } from '../../causes/own-errors.ts';
import {
  type DiagnosisContext,
  type FindingDefinition,
  type ObservedMaster,
  type Occurrence,
  onEachMaster,
  startupSeverity,
} from '../../definition.ts';
import {
  failedContainerOf,
  faultOf,
  hasOwnCrash,
  hasRestartedAgain,
  mainContainerOf,
  persistentErrorsOf,
  programNames,
  secondsSince,
} from '../../programs.ts';
import { oldCredentialErrors } from '../certificates/not-loaded.ts';
import { isController, outageOf } from '../controllers.ts';
import { misconfiguredPod } from './manifests.ts';

/** Findings about components that fail in a way for which there is no more specific finding. */
export const staticPodFindings = {
  StaticPodFailing: {
    headline: 'a static pod on NODE is failing',
    breaks: 'control plane',
    symptomOf: 'master',
    find: (context) =>
      components.flatMap((component) =>
        context.masters.flatMap(({ master }) => failingPod(master, component, context) ?? []),
      ),
  },

  ComponentErrors: {
    headline: 'a control plane component keeps logging errors',
    symptomOf: 'control plane',
    find: ({ observation }) => {
      const logged = observation.masters.flatMap((master) =>
        persistentErrorsOf(master, 'storage', 'leaderElection', 'informer', 'denied', 'resources', 'manifest')
          .filter(
            ({ program }) =>
              !hasOwnFinding(master, program, observation) &&
              !(isController(program) && faultOf(master, program)),
          )
          .filter((error) => !oldCredentialErrors(master).includes(error))
          .map((error) => ({ master, error })),
      );
      return [...Map.groupBy(logged, ({ error }) => error.program)].map(([program, own]) =>
        loggingErrors(program, own),
      );
    },
  },
} satisfies Record<string, FindingDefinition>;

/** Failing platform pods, detected in the kubelet log. That log is available only in a must-gather. */
export const podFindings = {
  StaticPodSilent: {
    headline: 'a static pod on NODE is unresponsive',
    symptomOf: 'master',
    find: onEachMaster((observed) => {
      const [guard] = failing(observed, 'health check');
      if (!guard) return undefined;
      const [, name = guard.pod] = /^[^/]+\/(.+)-guard-/.exec(guard.pod) ?? [];
      const times = guard.times === 1 ? '1 health check' : `${guard.times} health checks`;
      const where = `the static pod ${name} on ${observed.master.name}`;
      return {
        ...(guard.goesOn
          ? {}
          : { headline: `a static pod on ${observed.master.name} was briefly unresponsive` }),
        severity: guard.goesOn ? 'warning' : 'info',
        sentence: guard.goesOn
          ? `${where} is not responding to its health check`
          : `${where} failed ${times}, most recently at ${guard.lastAt}, and has responded since. This happens on every restart`,
        evidence: evidenceOf(observed, 'health check'),
      };
    }),
  },

  PodsCrashLooping: {
    headline: 'pods on NODE are crash-looping',
    symptomOf: 'master',
    find: onEachMaster((observed) => {
      const pods = failing(observed, 'crash loop').filter(({ goesOn }) => goesOn);
      if (pods.length === 0) return undefined;
      const names = listOf(pods.map(({ pod }) => pod));
      return {
        severity: 'info',
        sentence: `the kubelet on ${observed.master.name} keeps restarting ${names} (CrashLoopBackOff)`,
        evidence: evidenceOf(observed, 'crash loop'),
      };
    }),
  },
} satisfies Record<string, FindingDefinition>;

function hasOwnFinding(master: MasterObservation, program: Program, observation: Observation): boolean {
  if (isController(program)) return outageOf(program, observation) !== undefined;
  if (program === 'etcd') return !valueOf(master.etcd)?.healthy;
  return program === 'kube-apiserver' && !valueOf(master.apiServer)?.healthy;
}

function failingPod(
  master: MasterObservation,
  component: Component,
  context: DiagnosisContext,
): Occurrence | undefined {
  const probeFailure = probeFailureOf(master, component, context.observation);
  const fault = faultOf(master, component) ?? probeFailure;
  if (fault === undefined || hasOwnFinding(master, component, context.observation)) return undefined;
  if (misconfiguredPod(master, component, context)) return undefined;
  const failed = failedContainerOf(master, component);
  const isStarting =
    !failed && !probeFailure && secondsSince(mainContainerOf(master, component)?.startedAt, master) < 20;
  const where = `${programNames[component]} on ${master.name}`;
  return {
    severity: hasOwnCrash(failed) ? 'warning' : startupSeverity(context),
    node: master.name,
    program: component,
    headline: `${where} is ${isStarting ? 'starting' : 'failing'}`,
    sentence: `${where} ${fault}`,
    evidence: evidenceFrom(master.programs?.source ?? '', [`${where} ${fault}`]),
    errors: ownErrorsOf(master, component, context.observation),
    commands: commandsFor(master, component),
  };
}

/** The kubelet acts on the probes in the manifest, which can fail while cpr's own probe passes. */
function probeFailureOf(
  master: MasterObservation,
  component: Component,
  { functions }: Observation,
): string | undefined {
  const main = mainContainerOf(master, component);
  if (!main?.running || valueOf(master.node)?.ready !== 'True') return undefined;
  const events = (valueOf(functions?.events) ?? []).filter(
    ({ object, reason }) => reason === 'Unhealthy' && object.endsWith(`/${main.pod}`),
  );
  // Only responses that indicate a misconfigured probe count. A 5xx status or a timeout comes from a fault that has
  // since ended. During startup, a container refuses connections, and an API server responds with 403.
  const killedBy = events.find(({ message }) =>
    /^Liveness .*statuscode: 403|^(Liveness|Startup) .*(statuscode: 40[014]|HTTP response to HTTPS)/.test(
      message,
    ),
  );
  if (killedBy && hasRestartedAgain(main))
    return `keeps being restarted (${main.restarts} times), because its probe fails`;
  return staysUnready(master, main) ? 'is running, but its pod stays unready' : undefined;
}

function staysUnready(master: MasterObservation, main: ContainerState): boolean {
  const pod = valueOf(master.mirrorPods)?.find(({ name }) => name === main.pod);
  const isOverdue = [main.startedAt, pod?.statusTime].every((time) => secondsSince(time, master) > 60);
  return pod?.ready === false && isOverdue;
}

function loggingErrors(
  program: Program,
  logged: { master: MasterObservation; error: LoggedError }[],
): Occurrence {
  const nodes = [...new Set(logged.map(({ master }) => master.name))];
  const errors = logged.map(({ master, error }) => loggedFact(master, error));
  return {
    severity: logged.some(({ error }) => errorClassOf(error) === 'storage') ? 'critical' : 'warning',
    ...(nodes.length === 1 ? { node: nodes[0]! } : { failedOn: { nodes, needed: nodes.length } }),
    program,
    headline: `${programNames[program]} keeps logging errors`,
    sentence: `${programNames[program]} on ${listOf(nodes)} is running, but keeps logging errors that stop it from doing its job`,
    evidence: errors.slice(1),
    errors: errors.slice(0, 1),
    commands: commandsFor(logged[0]!.master, program),
    commandsOn: nodes[0]!,
  };
}

function failing({ master }: ObservedMaster, fault: FailingPod['fault']): FailingPod[] {
  return (valueOf(master.kubeletLog)?.failingPods ?? []).filter((pod) => pod.fault === fault);
}

function evidenceOf(observed: ObservedMaster, fault: FailingPod['fault']): Occurrence['evidence'] {
  const source = observed.master.kubeletLog?.source ?? '';
  return failing(observed, fault).map(({ pod, times, lastAt }) => ({
    fact: `${pod}: ${fault}, ${times} times, last at ${lastAt}`,
    source,
  }));
}

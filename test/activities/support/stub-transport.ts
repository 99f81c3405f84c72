import { failure } from '../../../activities/common/failure.ts';
import type { NodeScriptCall, NodeTransport } from '../../../activities/connections/node/transport.ts';

/** The output of `observe-kubelet.sh` on a healthy master-1 in the lab. */
export function healthyOutput(change: Record<string, string> = {}): Record<string, string> {
  return {
    nodeName: 'master-1',
    nodeTime: '2026-11-22T20:31:00.000Z',
    unit: 'ActiveState=active\nSubState=running\nResult=success\nNRestarts=0\nInvocationID=a\nExecMainStartTimestamp=Sun 2026-11-22 20:00:00 UTC',
    disk: '20000000000',
    diskWritable: 'yes',
    certState: 'missing',
    'kubeconfig.state': 'missing',
    'bootstrap.state': 'missing',
    accepted: 'unknown',
    acceptedDetail: '',
    'identity.accepted': 'unknown',
    'identity.detail': 'the file does not exist',
    journal: '',
    journalCounted: 'yes',
    journalWindow: '15',
    pods: '[]',
    admin: '',
    temporary: '',
    runs: '',
    halfWritten: '',
    lockHeld: 'no',
    etcdKept: '',
    'health.api.code': '200',
    'health.api.body': 'ok',
    'health.etcd.code': '200',
    'health.etcd.body': 'ok',
    'health.metrics.code': '000 exit 7',
    'health.metrics.body': '',
    ...change,
  };
}

/** A transport that returns the result of `answer` instead of running ssh. */
export function stubTransport(
  answer: (call: NodeScriptCall) => Promise<Record<string, string>>,
): NodeTransport {
  return { run: answer, stream: answer };
}

/** For activities that use only the API. */
export function noTransport(): NodeTransport {
  return stubTransport(() => Promise.reject(failure('NodeUnreachable', 'no node access is expected')));
}

import type {
  ActivityExecuteInput,
  ActivityInboundCallsInterceptor,
  ActivityInterceptorsFactory,
} from '@temporalio/worker';

/** Wraps every activity attempt in `execute`. */
export function intercept(
  execute: NonNullable<ActivityInboundCallsInterceptor['execute']>,
): ActivityInterceptorsFactory {
  return () => ({ inbound: { execute } });
}

export function requestedCluster({ args }: ActivityExecuteInput): string | undefined {
  const [argument] = args as [{ cluster?: unknown } | undefined];
  return typeof argument?.cluster === 'string' ? argument.cluster : undefined;
}

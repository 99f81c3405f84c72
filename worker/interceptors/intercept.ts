import type { ActivityInboundCallsInterceptor, ActivityInterceptorsFactory } from '@temporalio/worker';

/** Wraps every activity attempt in `execute`. */
export function intercept(
  execute: NonNullable<ActivityInboundCallsInterceptor['execute']>,
): ActivityInterceptorsFactory {
  return () => ({ inbound: { execute } });
}

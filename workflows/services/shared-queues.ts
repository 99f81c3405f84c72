import { type ClustersByQueue, configuredQueues } from '../messages.ts';

/** Tells a client, which may have no inventory or an outdated one, where the workers send each cluster's activities. */
export function SharedQueues(): Promise<ClustersByQueue> {
  return Promise.resolve(configuredQueues());
}

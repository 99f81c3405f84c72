import type { Connection } from '@temporalio/client';
import { searchAttributeNames } from '../../../domain/search-attributes.ts';
import { hasSearchAttributes, registerSearchAttributes } from '../../../worker/temporal/check-namespace.ts';
import { failure } from '../../failure.ts';
import type { SearchAttributeGateway, TemporalTarget } from '../../gateway.ts';
import { withinDeadline } from '../runs/messaging.ts';
import type { Session } from './connect.ts';
import { grpcCodes, isGrpcCode, translate, translated } from './errors.ts';

export function searchAttributeGateway(session: Session): SearchAttributeGateway {
  const { place, client } = session;
  const connection = client.connection as Connection;
  return {
    missing: () =>
      translated({ place, cluster: '', doing: 'read the search attributes' }, () =>
        withinDeadline(session, () => missing(session, connection)),
      ),
    async register() {
      try {
        await withinDeadline(session, () => registerSearchAttributes(connection, place.namespace));
      } catch (error) {
        if (isGrpcCode(error, grpcCodes.unavailable, grpcCodes.deadlineExceeded))
          throw translate(error, { place, cluster: '', doing: 'register the search attributes' });
        throw failure('NotAuthorized', {
          what: `Namespace ${place.namespace} is missing search attributes, and you are not authorized to register them: ${(error as Error).message}`,
          where: `${place.address}. Without the attributes, all runs stall`,
          next: `Ask a namespace administrator to run \`${howToRegister(place)}\``,
          cause: error,
        });
      }
    },
  };
}

/** Temporal Cloud does not let clients list search attributes, but a query reveals whether any is missing. */
async function missing({ place: { namespace } }: Session, connection: Connection): Promise<string[]> {
  try {
    const { customAttributes } = await connection.operatorService.listSearchAttributes({ namespace });
    return searchAttributeNames.filter((name) => customAttributes[name] === undefined);
  } catch (error) {
    const areThere = await hasSearchAttributes({ connection, namespace });
    if (areThere === undefined) throw error;
    return areThere ? [] : [...searchAttributeNames];
  }
}

/** The command that registers the search attributes, which differs on Temporal Cloud. */
export function howToRegister({ address, namespace, cli = 'temporal' }: TemporalTarget): string {
  const isCloud = /\.(tmprl\.cloud|temporal\.io)(:\d+)?$/.test(address);
  if (!isCloud) {
    const each = searchAttributeNames.map((name) => `--name ${name} --type Keyword`);
    return `${cli} operator search-attribute create -n ${namespace} ${each.join(' ')}`;
  }
  const each = searchAttributeNames.map((name) => `--search-attribute ${name}=Keyword`);
  return `tcld namespace search-attributes add --namespace ${namespace} ${each.join(' ')}`;
}

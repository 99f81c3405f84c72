import { isAboutConnection } from '../../../domain/cluster/host/error-classes.ts';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { abridge } from '../../../domain/text.ts';
import { labeled, type Style } from '../../render/text.ts';

/** The maximum length of an error, which is about five lines of output. */
const ERROR_LENGTH = 330;

const trailingFields = /( \w+="[^"]*")+$/;
const periodicRequest = /\b(will|may) retry\b|\bleases?\b|\block\b|leaderelection|failed to watch/i;

/** Every client of the API logs these during any outage, so they do not tell one cause from another. */
function isRoutine(error: string): boolean {
  if (error.includes('failed calling webhook')) return false;
  // Go puts the reason last. Earlier parts may mention a timeout that is only a parameter of the request.
  return periodicRequest.test(error) && isAboutConnection(error.split(': ').at(-1)!);
}

/**
 * The errors worth quoting for a cause. A routine error is quoted only if the cause has no better one. If the cause
 * has no errors, those of its first effect are used.
 */
export function errorsOf(cause: Finding, effects: readonly Finding[] = []): string[] {
  const own = distinctErrors(cause);
  const effect = !cause.errors && effects.find(({ errors }) => errors);
  const specific = (effect ? distinctErrors(effect) : own).filter((error) => !isRoutine(error));
  return specific.length > 0 ? specific : own.slice(0, 1);
}

/** Masters often log the same error, so errors that end alike are shown once. A NodeNotReady event adds nothing. */
function distinctErrors({ errors = [] }: Finding): string[] {
  const facts = errors.map(({ fact }) => fact).filter((fact) => !fact.startsWith('event NodeNotReady '));
  const distinct = Map.groupBy(facts, (fact) => fact.replaceAll(/\d+/g, '').slice(-40));
  return [...distinct.values()].map(([fact]) => fact!);
}

/** A long error loses its trailing key="value" fields before its middle. */
export function renderErrors(errors: readonly string[], style: Style): string {
  return errors
    .map((error) => (error.length <= ERROR_LENGTH ? error : error.replace(trailingFields, '')))
    .map((error) => labeled('Error', abridge(error, ERROR_LENGTH), style))
    .join('\n');
}

import { known, type Reading, unknown, type Unknown } from '../../../domain/cluster/reading.ts';
import { classificationOfError, failureTypeOf, messageOf } from '../../common/failure.ts';

export function mapReading<T, U>(reading: Reading<T>, change: (value: T) => U): Reading<U> {
  return reading.known ? known(change(reading.value), reading.source) : reading;
}

/** Unknown if the promise rejects. */
export function readingOf<T>(promise: Promise<T>, source: string): Promise<Reading<T>> {
  return promise.then(
    (value) => known(value, source),
    (error: unknown) => unreadable(error, source),
  );
}

/** Unknown when `parse` throws. */
export function parsedReading<T>(parse: () => T, source: string): Reading<T> {
  try {
    return known(parse(), source);
  } catch (error) {
    return { ...unreadable(error, source), why: whyUnparsable(error) };
  }
}

/** Most parsers trust the types of an object's fields. The JavaScript error that a wrong one causes helps nobody. */
export function whyUnparsable(error: unknown): string {
  if (error instanceof SyntaxError) return 'the JSON is truncated or invalid';
  const isInternal = error instanceof TypeError || error instanceof RangeError;
  return isInternal ? 'a field has an unexpected type or value' : messageOf(error);
}

export function unreadable(error: unknown, source: string): Unknown {
  return unknown(messageOf(error), source, failureTypeOf(error), classificationOfError(error));
}

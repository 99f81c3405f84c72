import { sizeOf } from '../../../../domain/text.ts';
import { maxObjectBytes } from '../limits.ts';

/** Receives what a list parser finds. A file that is not a list has one item. */
export interface ItemSink {
  item: (value: unknown) => void;
  /** Part of the file could not be read. Parsing continues. */
  skipped: (why: string) => void;
}

export const reasons = {
  tooLarge: `an object is larger than the limit of ${sizeOf(maxObjectBytes)}`,
  truncated: 'the file is truncated',
};

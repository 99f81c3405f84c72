import type { RescueRecord, RescueState } from '../../../../client/rescue/state.ts';

/** A rescue's state in this directory. Its record is kept only in memory. */
export function stateIn(directory: string, fields: Partial<RescueRecord> = {}): RescueState {
  const record = { approved: [], isRepairing: false, isWatching: false, ...fields } as RescueRecord;
  return {
    directory,
    record,
    update: async (changes) => void Object.assign(record, changes),
    [Symbol.dispose]() {},
  };
}

import { DefaultFailureConverter, type FailureConverter } from '@temporalio/common';

/**
 * Moves a failure's message and stack trace into a payload, which the codec then encrypts.
 *
 * @public The SDK loads this export from `failureConverterPath`.
 */
export const failureConverter: FailureConverter = new DefaultFailureConverter({
  encodeCommonAttributes: true,
});

/** A `.ts` file in the source tree, and a `.js` file in the installed package. */
export const failureConverterPath: string = import.meta.filename;

/** The approval page reads the allowed-signers files with the worker's code, so that both accept the same keys. */
export {
  isAccepted,
  type PasskeyList,
  readPasskeys,
} from '../../activities/engine/approve/passkey-owners.ts';

/** Why a reading is unknown if the user's timeout ended the observation. This says nothing about the cluster. */
export const timedOut = 'the diagnosis timed out';

/** The directory for programs that write assertion lines without an SDK. */
export const SHARED_DIRECTORY = '/run/antithesis/output';
export const SHARED_FILE = 'sdk.jsonl';

/** The directory that has one file for each process, and the link in it that leads each process to its own file. */
export const PROCESS_DIRECTORY = '/run/antithesis/processes';
export const OWN_FILE_LINK = 'self';

/** The variables that tell the programs in a node where to write. */
export const SDK_ENVIRONMENT: Readonly<Record<string, string>> = {
  ANTITHESIS_SDK_LOCAL_OUTPUT: `${PROCESS_DIRECTORY}/${OWN_FILE_LINK}`,
  ANTITHESIS_OUTPUT_DIR: SHARED_DIRECTORY,
};

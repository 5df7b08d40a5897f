/** The parent of the run directories, unless `--out` is given. It is relative to the working directory. */
export const DEFAULT_REPORTS_DIRECTORY = 'reports';

/** The record of the runs of `chaos hunt`. It identifies the directory of a hunt. */
export const HUNT_JOURNAL_FILE = 'hunt.ndjson';
/** The result of `chaos review`. It identifies the directory of a review, and is empty until the review has ended. */
export const REVIEW_RESULT_FILE = 'chaos-review.json';
/** A directory with one of these files holds generated scenarios and runs, not those of the user. */
export const GENERATED_RESULTS_MARKERS: readonly string[] = [HUNT_JOURNAL_FILE, REVIEW_RESULT_FILE];
/** The page in such a directory has one of these names. */
export const GENERATED_RESULTS_PAGES: readonly string[] = ['hunt.html', 'review.html'];

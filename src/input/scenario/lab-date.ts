import { z } from 'zod';

/** The value of the scenario key `date` that starts the lab's clock at the current time. */
export const LAB_DATE_NOW = 'now';

const DATE_PATTERN = /^(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d)(:\d\d)?(Z|[+-]\d\d:\d\d))?$/;
const [FIRST_YEAR, LAST_YEAR] = [1971, 2199];

/** The schema of the scenario key `date`. It yields `now`, or an ISO 8601 time in UTC. */
export const labDateSchema: z.ZodType<string> = z
  .string()
  .describe(
    'the date at which the warp clock starts: now, 2030-01-31 or 2030-01-31T12:00:00Z (default: 2023-11-14T22:13:20Z)',
  )
  .transform((text, context) => {
    const date = text === LAB_DATE_NOW ? LAB_DATE_NOW : parseDate(text);
    if (date !== undefined) return date;
    const years = `${FIRST_YEAR} to ${LAST_YEAR}`;
    const message = `'${text}' is not a valid date; expected now, 2030-01-31 or 2030-01-31T12:00:00Z, in the years ${years}`;
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  });

/** Formats a time as `2030-01-31T12:00:00Z`. */
export function formatIsoSeconds(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}

function parseDate(text: string): string | undefined {
  const [, day, time = '00:00', seconds = ':00', zone = 'Z'] = DATE_PATTERN.exec(text) ?? [];
  if (day === undefined) return undefined;
  const ms = Date.parse(`${day}T${time}${seconds}${zone}`);
  const year = Number(day.slice(0, 4));
  if (Number.isNaN(ms) || year < FIRST_YEAR || year > LAST_YEAR) return undefined;
  // Date.parse turns February 30 into a day in March.
  return formatIsoSeconds(Date.parse(day)).startsWith(day) ? formatIsoSeconds(ms) : undefined;
}

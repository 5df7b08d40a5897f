import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import type { AssertionEvent, AssertionKind } from '../../../model/events/assertion-events.ts';
import { isMap } from '../../../base/collections/is-map.ts';

const MAX_MESSAGE_CHARS = 500;
const MAX_LOCATION_CHARS = 300;
/** The event log keeps this much of an assertion's details, or of an invalid line. */
export const MAX_QUOTED_CHARS = 2000;

export type SdkAssertion = Omit<AssertionEvent, 'type' | 'node'>;

/** The meaning of one line of SDK output. 'other' is a valid line that has no effect on the result. */
export type SdkLine =
  | { readonly type: 'assertion'; readonly assertion: SdkAssertion }
  | { readonly type: 'setup-complete' | 'other' }
  /** `defect` is set if this version of the SDK can lose a violation. */
  | { readonly type: 'sdk'; readonly language: string; readonly defect: string | undefined }
  /** `problem` continues a sentence that starts with the line's number. */
  | { readonly type: 'invalid'; readonly problem: string };

const assertSchema = z.object({
  id: z.string().max(MAX_MESSAGE_CHARS).nullish(),
  message: z.string().max(MAX_MESSAGE_CHARS),
  assert_type: z.enum(['always', 'sometimes', 'reachability']),
  display_type: z.string().nullish(),
  hit: z.boolean(),
  must_hit: z.boolean(),
  condition: z.preprocess(toTruthValue, z.boolean()),
  details: z.unknown().optional(),
  location: z
    .object({ file: z.string().nullish(), function: z.string().nullish(), begin_line: z.number().nullish() })
    .nullish(),
});

const sdkSchema = z.object({ language: z.object({ name: z.string() }), sdk_version: z.unknown().optional() });

/** The first minor version 0.x that writes every violation, and the defect of earlier versions. */
const SDK_DEFECTS: ReadonlyMap<string, readonly [number, string]> = new Map([
  ['Go', [9, 'drops an assertion whose details are not valid JSON, such as NaN']],
  ['C++', [5, 'keeps its last lines in a buffer']],
]);

type AssertRecord = z.output<typeof assertSchema>;

/** The SDK records that carry no assertion. A key without the prefix `antithesis_` is a custom event. */
const OTHER_KEYS: ReadonlySet<string> = new Set([
  'antithesis_sdk',
  'antithesis_setup',
  'antithesis_guidance',
  'antithesis_warning',
  'antithesis_error',
]);

/**
 * A Go SDK that was built without cgo reports this as a violated `always`. It says that the Antithesis platform cannot
 * measure coverage, and nothing about the program.
 */
const GO_BUILD_WARNING = 'Go application under test compiled with CGO enabled';

/** Matches a JSON string or number. The closing quote is optional, so that a broken line is scanned only once. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?(?:\d[\d.eE+-]*|Infinity)|NaN/gsu;
/** Python writes NaN and Infinity, which JSON lacks. A 64-bit integer would lose digits as a JavaScript number. */
const UNREPRESENTABLE_NUMBER = /^-?(?:\d{16,}|Infinity|NaN)$/u;

/** Parses a line in the format of the Antithesis SDKs (protocol version 1). */
export function parseSdkLine(line: string): SdkLine {
  const json = line.replace(STRING_OR_NUMBER, (token) => (UNREPRESENTABLE_NUMBER.test(token) ? `"${token}"` : token));
  const record = tryParseJson(json);
  if (!isMap(record)) return invalid('is not a JSON object');
  if ('antithesis_assert' in record) return parseAssertion(record['antithesis_assert']);
  const keys = Object.keys(record);
  if (keys.includes('assert_type')) return invalid('has an assertion that is not inside "antithesis_assert"');
  if (keys.some((key) => key.startsWith('antithesis_') && !OTHER_KEYS.has(key))) {
    return invalid('has an unknown key that starts with "antithesis_"');
  }
  const sdk = sdkSchema.safeParse(record['antithesis_sdk']).data;
  if (sdk !== undefined) return { type: 'sdk', language: sdk.language.name, defect: findSdkDefect(sdk) };
  const setup = record['antithesis_setup'];
  return { type: isMap(setup) && setup['status'] === 'complete' ? 'setup-complete' : 'other' };
}

function findSdkDefect({ language: { name }, sdk_version: version }: z.output<typeof sdkSchema>): string | undefined {
  const [fixedIn, defect] = SDK_DEFECTS.get(name) ?? [];
  const [, major = '0', minor = '0'] = /^v?(\d{1,6})\.(\d{1,6})/u.exec(String(version)) ?? [];
  if (fixedIn === undefined || Number(major) > 0 || Number(minor) >= fixedIn) return undefined;
  return `the ${name} SDK ${major}.${minor} ${String(defect)}. Upgrade it to 0.${fixedIn} or later`;
}

/**
 * The Python SDK writes its argument unchanged, and uses its truth value. A text other than '' stays invalid, because a
 * script that writes "false" does not mean true.
 */
function toTruthValue(condition: unknown): unknown {
  if (condition === null || condition === '' || typeof condition === 'number') return Boolean(condition);
  return typeof condition === 'object' ? Object.keys(condition).length > 0 : condition;
}

function invalid(problem: string): SdkLine {
  return { type: 'invalid', problem };
}

function parseAssertion(input: unknown): SdkLine {
  const { success, data, error } = assertSchema.safeParse(input);
  if (!success) {
    const { path = [], message = '' } = error.issues[0] ?? {};
    return invalid(`has an invalid ${['antithesis_assert', ...path].join('.')} (${message})`);
  }
  if (data.message === GO_BUILD_WARNING) return { type: 'other' };
  const kind = getKind(data);
  if (kind === 'reachable' && data.display_type === 'Unreachable') {
    return invalid('has an Unreachable assertion with must_hit: true');
  }
  const state = getState(kind, data);
  const details = data.hit ? formatDetails(data.details) : undefined;
  // The SDKs use the message as the ID, unless the program calls their raw function.
  const message = (data.id ?? data.message) === data.message ? data.message : `${data.message} [${String(data.id)}]`;
  const location = formatLocation(data.location);
  return {
    type: 'assertion',
    assertion: { kind, message, state, location, ...(details !== undefined && { details }) },
  };
}

function getKind({ assert_type: type, must_hit: mustHit }: AssertRecord): AssertionKind {
  if (type === 'always') return mustHit ? 'always' : 'always-or-unreachable';
  if (type === 'reachability') return mustHit ? 'reachable' : 'unreachable';
  return type;
}

function getState(kind: AssertionKind, { hit, condition }: AssertRecord): SdkAssertion['state'] {
  if (!hit) return 'declared';
  if (kind === 'unreachable') return 'violated';
  if (kind === 'reachable' || condition) return 'satisfied';
  return kind === 'sometimes' ? 'unsatisfied' : 'violated';
}

function formatLocation(location: AssertRecord['location']): string {
  const { file, begin_line: line, function: name } = location ?? {};
  const position = file && line ? `${file}:${line}` : file;
  return [position, name && `in ${name}`].filter(Boolean).join(' ').slice(-MAX_LOCATION_CHARS);
}

function formatDetails(details: unknown): string | undefined {
  if (details === undefined || details === null) return undefined;
  try {
    const json = JSON.stringify(details);
    return json === '{}' ? undefined : json.slice(0, MAX_QUOTED_CHARS);
  } catch {
    // JSON.stringify is recursive, unlike JSON.parse.
    return '(nested too deeply to show)';
  }
}

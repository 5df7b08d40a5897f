import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { validateHttpRequest } from '../../probe/http/http-request.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import { getPortNames, validateNodeNames } from '../topology-queries.ts';
import { convertMissing } from './convert-value.ts';
import { validateDeclaredSignal, type DeclaredSignal } from './declared-signal.ts';
import { findLinePatternProblem } from './linear-pattern.ts';
import { RESPONDS, SOURCE_KEYS, type ValuesParams } from './values-schema.ts';

const MAX_SIGNALS = 100;

/** Checks the rules of the `values` observer that its schema cannot express. */
export function validateValues(params: ValuesParams, topology: Topology): ParamRejection | undefined {
  if (params.nodes.length === 0) return { message: 'the list of nodes is empty', path: ['nodes'] };
  return (
    validateNodeNames(params.nodes, topology, ['nodes']) ??
    validateSource(params, topology) ??
    validateCodes(params) ??
    validateSignals(params)
  );
}

function validateSource(params: ValuesParams, topology: Topology): ParamRejection | undefined {
  const [key, second] = SOURCE_KEYS.filter((name) => params[name] !== undefined);
  if (key === undefined) return { message: 'the source is missing', expected: `one of ${SOURCE_KEYS.join(', ')}` };
  if (second !== undefined) {
    const hint = 'add a second observer for the other source';
    return { message: `'${second}' cannot be combined with '${key}'`, hint, path: [second] };
  }
  if (key === 'log' && params.log?.file === undefined && topology.attached !== undefined) {
    return { message: 'chaos cannot read the output of a program in an existing lab', hint: "set 'file'", path: [key] };
  }
  const http = params.http ?? params.metrics;
  const address = (http ?? params.tcp)?.address;
  if (address !== undefined && !isIpAddress(address)) {
    const node = params.nodes.find((name) => !getPortNames(topology, name).includes(address));
    if (node !== undefined) {
      return { message: `'${address}' is neither an IP address nor an interface of ${node}`, path: [key, 'address'] };
    }
  }
  return below([key], http && validateHttpRequest(http));
}

function validateCodes({ run, http, metrics, accept, down }: ValuesParams): ParamRejection | undefined {
  for (const [key, codes] of Object.entries({ accept, down })) {
    if (codes === undefined) continue;
    if ((run ?? http ?? metrics) === undefined) return { message: `'${key}' needs run, http or metrics`, path: [key] };
    const index = codes.findIndex((code) => (run === undefined ? code < 200 : code > 255));
    if (index < 0) continue;
    return { message: `${codes[index]!} is not ${run ? 'an exit code' : 'a final HTTP status'}`, path: [key, index] };
  }
  const index = down?.findIndex((code) => accept?.includes(code)) ?? -1;
  return index < 0 ? undefined : { message: "this code is also listed in 'accept'", path: ['down', index] };
}

function validateSignals(params: ValuesParams): ParamRejection | undefined {
  const entries = Object.entries(params.signals);
  if (entries.length > MAX_SIGNALS) {
    return { message: `an observer can declare at most ${MAX_SIGNALS} signals`, path: ['signals'] };
  }
  for (const [name, signal] of entries) {
    const rejection =
      name === RESPONDS
        ? { message: `'${RESPONDS}' is a built-in signal`, hint: 'choose another name' }
        : (validateDeclaredSignal(signal) ??
          validateMissing(signal) ??
          validateSelectorSource(signal, params) ??
          validateLinePattern(signal, params));
    if (rejection !== undefined) return below(['signals', name], rejection);
  }
  return undefined;
}

function validateMissing(signal: DeclaredSignal): ParamRejection | undefined {
  if (signal.missing === undefined) return undefined;
  const reading = convertMissing(signal, '');
  return 'reason' in reading ? { message: reading.reason, path: ['missing'] } : undefined;
}

function validateSelectorSource(signal: DeclaredSignal, { log, metrics }: ValuesParams): ParamRejection | undefined {
  const hasPattern = (signal.match ?? signal.matches ?? signal.count) !== undefined;
  if (log !== undefined && !hasPattern) return { message: "a signal of a log needs 'match', 'matches' or 'count'" };
  if (metrics !== undefined && !hasPattern && signal.metric === undefined) return { message: "'metric' is missing" };
  return undefined;
}

function validateLinePattern(signal: DeclaredSignal, { log }: ValuesParams): ParamRejection | undefined {
  const keys = log === undefined ? (['count'] as const) : (['match', 'matches', 'count'] as const);
  const key = keys.find((name) => signal[name] !== undefined);
  return key && below([key], findLinePatternProblem(signal[key] ?? '', log !== undefined));
}

function below(path: YamlPath, rejection: ParamRejection | undefined): ParamRejection | undefined {
  return rejection && { ...rejection, path: [...path, ...(rejection.path ?? [])] };
}

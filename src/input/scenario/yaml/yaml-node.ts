/** A node and the offset where it is used. For an alias, this is the offset of `*name`. */
export interface YamlNodeRef {
  readonly offset: number;
  readonly node: YamlNode;
  /** Names the item of `each` for which this entry was made. */
  readonly item?: string;
  /** The tag, such as `!reset`. It is recorded only in a stream (`YamlOptions.isStream`). */
  readonly tag?: string;
}

export interface YamlEntry extends YamlNodeRef {
  readonly keyOffset: number;
  /** Whether the entry came from `<<`, in which case an explicit key may replace it. */
  readonly merged: boolean;
}

export interface YamlScalar {
  readonly type: 'scalar';
  readonly value: string | number | boolean | null;
  /** The decoded text, before conversion to a number or a boolean. */
  readonly text: string;
  /** The source range of the text, without quotes. */
  readonly start: number;
  readonly end: number;
  readonly plain: boolean;
  /** Set if a `${name}` was replaced. It leads from an index in `text` to the index in the earlier scalar. */
  readonly origin?: { readonly node: YamlScalar; readonly toWrittenIndex: (index: number) => number };
  readonly inFlow: boolean;
}

export interface YamlSequence {
  readonly type: 'sequence';
  readonly items: YamlNodeRef[];
  readonly inFlow: boolean;
}

/** A `<<` entry that the tree builder did not resolve. */
export interface YamlMerge {
  /** The number of map entries before it. */
  readonly after: number;
  /** The value to merge: a map, or a list of maps. */
  readonly use: YamlNodeRef;
}

export interface YamlMapping {
  readonly type: 'mapping';
  readonly entries: Map<string, YamlEntry>;
  /** Present only if the caller resolves merges (`keepMerges`). */
  readonly merges?: YamlMerge[];
  readonly inFlow: boolean;
}

export type YamlNode = YamlScalar | YamlSequence | YamlMapping;

const INTEGER_PATTERN = /^[-+]?\d+$|^0o[0-7]+$|^0x[\da-fA-F]+$/;
const FLOAT_PATTERN = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;

/** Applies the core schema of YAML 1.2.2 (§10.3.2): null, booleans and numbers. Anything else is a string. */
export function resolvePlainScalar(text: string, yaml11Booleans: boolean): string | number | boolean | null {
  if (/^(?:|~|null|Null|NULL)$/.test(text)) return null;
  if (/^(?:true|True|TRUE)$/.test(text)) return true;
  if (/^(?:false|False|FALSE)$/.test(text)) return false;
  if (yaml11Booleans && /^(?:y|Y|yes|Yes|YES|on|On|ON)$/.test(text)) return true;
  if (yaml11Booleans && /^(?:n|N|no|No|NO|off|Off|OFF)$/.test(text)) return false;
  if (INTEGER_PATTERN.test(text) || FLOAT_PATTERN.test(text)) return Number(text);
  if (/^[-+]?\.(?:inf|Inf|INF)$/.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  if (/^\.(?:nan|NaN|NAN)$/.test(text)) return NaN;
  return text;
}

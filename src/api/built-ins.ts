import type { z } from 'zod';
import { mapValues } from '../base/collections/map-values.ts';
import { allKinds } from '../experiment/plan/kinds.ts';
import { images as imageDefinitions } from '../model/service/registry.ts';

export interface ImageInfo {
  readonly name: string;
  /** The description that `chaos list` prints. */
  readonly about: string;
}

export interface KindInfo extends ImageInfo {
  /** Validates the parameters, as a scenario writes them. */
  readonly schema: z.ZodType;
  /** An example in YAML. */
  readonly example: string;
}

type KindInfos = Readonly<Record<string, KindInfo>>;

/** The other members of a kind are internal, and change between releases. */
function describeKinds(kinds: KindInfos): KindInfos {
  return mapValues(kinds, ({ name, about, schema, example }) => ({ name, about, schema, example }));
}

/** All fault kinds, by their key in a step. */
export const faultKinds: KindInfos = describeKinds(allKinds.faults);

/** All observer kinds, by their key under `observe`. */
export const observerKinds: KindInfos = describeKinds(allKinds.observers);

/** All probe kinds, by their key under `probes`. */
export const probeKinds: KindInfos = describeKinds(allKinds.probes);

/** All built-in images by name. */
export const images: Readonly<Record<string, ImageInfo>> = mapValues(imageDefinitions, ({ name, about }) => ({
  name,
  about,
}));

import { z } from 'zod';
import { impairProfiles } from '../../fault/impair/profiles.ts';
import { faultKinds } from '../../fault/registry.ts';
import { observerKinds } from '../../observe/registry.ts';
import { probeKinds } from '../../probe/registry.ts';
import { images } from '../../service/registry.ts';

// The lists for `chaos list` come directly from the plug-in registries, so they always match the implementation.

export function listFaults(): ListItem[] {
  return Object.values(faultKinds).map(({ name, about, scope: acts, example, schema }) => ({
    name,
    description: about,
    acts,
    example,
    parameters: parameterSchema(schema),
  }));
}

/** Lists the named impairment profiles, with the source of their values. */
export function listProfiles(): ListItem[] {
  return Object.entries(impairProfiles).map(([name, { about, source, impair }]) => ({
    name,
    description: about,
    source,
    impair,
    example: `impair: { link: dci, profile: ${name} }`,
  }));
}

export function listObservers(): ListItem[] {
  return Object.values(observerKinds).map(({ name, about, example, schema }) => ({
    name,
    description: about,
    example,
    parameters: parameterSchema(schema),
  }));
}

export function listProbes(): ListItem[] {
  return Object.values(probeKinds).map(({ name, about, example, schema }) => ({
    name,
    description: about,
    example,
    parameters: parameterSchema(schema),
  }));
}

/** Lists the built-in images, with the packages that each adds to the base image. */
export function listServices(): ListItem[] {
  return Object.values(images).map((image) => ({
    name: image.name,
    description: image.about,
    replaces: image.replaces,
    packages: image.packages,
    programs: image.programs,
    environment: image.environment,
  }));
}

export async function listDrivers(): Promise<ListItem[]> {
  const { drivers } = await import('../../lab/registry.ts'); // Imported lazily because it loads native bindings (FFI).
  return Object.values(drivers).map(({ name, about }) => ({ name, description: about }));
}

/** An item in the output of `chaos list`. Each category adds its own fields. */
export interface ListItem {
  readonly name: string;
  readonly description: string;
  readonly [member: string]: unknown;
}

/** Returns the JSON Schema for the parameters of a fault, observer or probe, as they are written in YAML. */
function parameterSchema(schema: z.ZodType): unknown {
  return z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
}

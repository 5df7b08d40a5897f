import { impairProfiles } from '../../fault/impair/profiles.ts';
import { faultKinds } from '../../fault/registry.ts';
import { observerKinds } from '../../observe/registry.ts';
import { probeKinds } from '../../probe/registry.ts';
import { images } from '../../service/registry.ts';
import { parameterSchema, type ListItem } from './list-item.ts';

/** Straight from the registries: what is listed is what works. */
export function listFaults(): ListItem[] {
  return Object.values(faultKinds).map(({ name, about, acts, example, schema }) => ({
    name,
    description: about,
    acts,
    example,
    parameters: parameterSchema(schema),
  }));
}

/** Named impairments, with where their figures are from. */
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

/** The images of ours, with what is in their file trees on top of the base of all. */
export function listServices(): ListItem[] {
  return Object.values(images).map((image) => ({
    name: image.name,
    description: image.about,
    standsFor: image.standsFor,
    packages: image.packages,
    programs: image.programs,
    environment: image.environment,
  }));
}

export async function listDrivers(): Promise<ListItem[]> {
  const { drivers } = await import('../../lab/registry.ts'); // loads FFI
  return Object.values(drivers).map(({ name, about }) => ({ name, description: about }));
}

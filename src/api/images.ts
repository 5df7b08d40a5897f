import { mapValues } from '../base/collections/map-values.ts';
import { images as definitions } from '../model/service/registry.ts';
import type { ImageDefinition, ImageStartPlan, ServiceSpec, TmpfsDirectory } from '../model/service/service.ts';
import { toPublicNames, type WithPublicNames } from './public-names.ts';

/** The public names of the members of an image, and of its directories, start plan and services. */
const NAMES = {
  configureWarnings: 'configureSays',
  footprint: 'takes',
  hasOwnLockFile: 'lockedAlone',
  isOptional: 'ifPresent',
  isolation: 'level',
  missingProgramNotice: 'lostWithout',
  readyTimeoutS: 'readyWithinS',
  replaces: 'standsFor',
  supportsFencing: 'fences',
  survivesPowerLoss: 'outlivesPower',
  validate: 'refuse',
  warningPatterns: 'complaints',
} as const;

type Public<T> = WithPublicNames<T, typeof NAMES>;

interface PublicStartPlan extends Public<Omit<ImageStartPlan, 'services'>> {
  readonly services: readonly Public<ServiceSpec>[];
}

interface PublicImage extends Public<Omit<ImageDefinition, 'privateDirectories' | 'start'>> {
  readonly privateDirectories: readonly Public<TmpfsDirectory>[];
  start(...args: Parameters<ImageDefinition['start']>): PublicStartPlan;
}

/** All built-in images by name. */
export const images: Readonly<Record<string, PublicImage>> = mapValues(definitions, (image): PublicImage => ({
  ...toPublicNames(image, NAMES),
  privateDirectories: image.privateDirectories.map((directory) => toPublicNames(directory, NAMES)),
  start(...args) {
    const plan = image.start(...args);
    return { ...toPublicNames(plan, NAMES), services: plan.services.map((service) => toPublicNames(service, NAMES)) };
  },
}));

import type { ErrorCode } from '../../../base/errors/chaos-error.ts';
import type { BuildImagesCommand } from '../build/build-layers.ts';
import type { AddPackagesCommand } from '../build/build-packages.ts';
import type { TrialBuildCommand } from '../build/build-trial.ts';
import type { ExportImagesCommand, ImportImagesCommand } from '../transfer/export-import.ts';
import type { PullImagesCommand } from '../transfer/pull.ts';
import type { RemoveImagesCommand } from './remove.ts';
import type { CopyLayersCommand } from '../layers/copy-layers.ts';

/** The commands that store-main.ts executes. */
export type StoreCommand =
  | BuildImagesCommand
  | ExportImagesCommand
  | ImportImagesCommand
  | AddPackagesCommand
  | PullImagesCommand
  | RemoveImagesCommand
  | CopyLayersCommand
  | TrialBuildCommand;

/** The exit code of store-main.ts for a `ChaosError`. The last line of its standard error is then the error as JSON. */
export const CHAOS_ERROR_EXIT_CODE = 65;

export interface StoreCommandError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly hint?: string;
}

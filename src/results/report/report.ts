// The types of report.json, from which all other formats are rendered. report.schema.ts describes each field. Lab times
// are in ms since the lab became ready.
import type { z } from 'zod';
import type { reportSchema } from './report.schema.ts';
import type { MeasureStatus } from '../check/result.ts';

type Item<List extends readonly unknown[] | undefined> = NonNullable<List>[number];

/** A report of any release. `upgradeReport` converts it to a `Report`. */
export type StoredReport = z.output<typeof reportSchema>;

export interface Report extends StoredReport {
  claims: NonNullable<StoredReport['claims']>;
  measures: (Item<StoredReport['measures']> & { status: MeasureStatus })[];
}

export type ReportRun = Report['run'];
export type ReportCheck = Item<Report['checks']>;
export type ReportSpan = Item<ReportCheck['violations']>;
export type ReportChain = NonNullable<ReportCheck['chain']>;
export type ReportChainEvent = Item<ReportChain['events']>;
export type ReportDefinition = Item<Report['definitions']>;
export type ReportReached = Item<Report['reached']>;
export type ReportMeasure = Item<Report['measures']>;
export type ReportFault = Item<Report['faults']>;
export type ReportDose = Item<ReportFault['doses']>;
export type ReportSignal = Item<Report['signals']>;
export type ReportLedger = Item<Report['ledgers']>;
export type ReportLedgerClient = Item<ReportLedger['clients']>;
export type ReportConvergence = NonNullable<Report['convergence']>;
export type ReportConvergenceEvent = Item<ReportConvergence['events']>;
export type ReportFlow = Item<ReportConvergenceEvent['flows']>;
export type ReportTables = Item<ReportConvergenceEvent['tables']>;
export type ReportPhase = Item<ReportFlow['phases']>;

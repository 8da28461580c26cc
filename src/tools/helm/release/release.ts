// A revision of a release, with the field names of Helm's JSON.

import type { Json } from '../../../base/env/env.ts';
import { base64OfBytes } from '../../../base/lib/encoding/base64.ts';
import { type Dict, fromJson, jsonOf } from '../../../base/lib/go-template/value.ts';
import { type Chart, plainFilesOf, templatesOf } from '../chart/load.ts';
import type { Metadata } from '../chart/metadata.ts';
import { asDict, coalesce } from '../chart/values.ts';
import type { HelmIo } from '../context.ts';

export type Operation = 'install' | 'upgrade' | 'rollback';
export type Status = 'deployed' | 'superseded' | 'failed' | 'uninstalling' | 'uninstalled' | `pending-${Operation}`;

export interface Hook {
  name: string;
  kind: string;
  path: string;
  manifest: string;
  events: string[];
  weight?: number;
  delete_policies?: string[];
  output_log_policies?: string[];
  last_run: { started_at?: string; completed_at?: string; phase: '' | 'Running' | 'Succeeded' | 'Failed' };
}

interface StoredFile {
  name: string;
  /** Base64. */
  data: string;
}

export interface Release {
  name: string;
  namespace: string;
  version: number;
  info: {
    first_deployed: string;
    last_deployed: string;
    deleted?: string;
    description: string;
    status: Status;
    notes?: string;
  };
  chart: { metadata: Metadata; values: Json; schema?: string; templates: StoredFile[]; files: StoredFile[] };
  /** The user's values. */
  config?: Json;
  manifest: string;
  hooks: Hook[];
  /** Server-side or client-side apply. Helm 3 does not set it. */
  apply_method?: 'ssa' | 'csa';
  /** Stored as labels of the Secret. */
  labels: Record<string, string>;
}

export const timestamp = (io: HelmIo): string => new Date(io.clock.now()).toISOString();

/** Subcharts are not stored, but their defaults are. */
export function storedChart(chart: Chart): Release['chart'] {
  const encode = ([name, data]: [string, Uint8Array]) => ({ name, data: base64OfBytes(data) });
  const schema = chart.files.get('values.schema.json');
  return {
    metadata: chart.metadata,
    values: jsonOf(coalesce(chart, new Map())),
    schema: schema && base64OfBytes(schema),
    templates: templatesOf(chart).map(encode),
    files: plainFilesOf(chart).map(encode),
  };
}

export const userValuesOf = (release: Release): Dict => asDict(fromJson(release.config));
export const computedValuesOf = (release: Release): Dict =>
  coalesce({ values: asDict(fromJson(release.chart.values)), subcharts: [] }, userValuesOf(release));

// Validates a file by dry runs, one object after the other. A verdict is cached until its object or the cluster
// changes.

import type { Diagnostic } from '../diagnostic.ts';
import type { Manifest, ManifestFile } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { diagnosticOf } from './diagnostics.ts';
import type { Api } from './dry-run.ts';
import { errorAt, type Finding } from './finding.ts';
import { isToolConfig, missingTypeFields } from './kinds.ts';
import { kustomizeRole } from './kustomize-patches.ts';
import { affects, affectsAdmission, definesKind, prerequisiteKinds } from './prerequisites.ts';
import { asWarning, type Verdict, verdictOn } from './verdict.ts';

interface Input {
  file: ManifestFile;
  project: readonly ManifestFile[];
  /** The default namespace, for objects that name none. */
  namespace: string;
  /** The file belongs to `kubectl edit`. */
  isEdit: boolean;
}

export interface Progress {
  /** The objects nearest to this line come first. */
  line: number;
  /** Awaited before each object. */
  turn(): Promise<void>;
  /** Receives the file's diagnostics so far. Objects that are still waiting keep their previous ones. */
  report(diagnostics: Diagnostic[]): void;
}

/** The first dry runs are reported one by one. From this count on, they are reported in batches of this size. */
const batchSize = 10;
/** After this many failed dry runs in a row, the API server is taken to be down. */
const maxFailures = 3;

/** Whether a missing object is an error depends on where the files define it. */
function unlessDefined(
  { file, project }: Input,
  user: Manifest,
  what: string,
  defines: (object: KubeObject) => boolean,
  error: Finding,
): Finding[] {
  const definitionIn = ({ manifests }: ManifestFile) => manifests.find(({ object }) => defines(object));
  const line = definitionIn(file)?.line;
  if (line !== undefined) {
    if (line < user.line) return [];
    return [errorAt(error.path, `${what} is defined later, on line ${line}. Objects are applied in order.`)];
  }
  const other = project.find(definitionIn);
  if (!other) return [error];
  return [{ path: error.path, severity: 'info', message: `${what} is not in the cluster. Apply ${other.name} first.` }];
}

/** The schema check describes unknown fields and wrong types better, but skips the status. */
const isLeftToSchema = ({ path, message }: Finding) =>
  path[0] !== 'status' && /^unknown field|cannot unmarshal \w+ into/.test(message);

function findingsOf(input: Input, manifest: Manifest, { findings, missing, isServed }: Verdict): Finding[] {
  const isItsCrd = (object: KubeObject) => definesKind(object, manifest.object);
  if (!isServed) {
    return findings.flatMap((error) => {
      if (error.replacement) return [error];
      return unlessDefined(input, manifest, 'Its CustomResourceDefinition', isItsCrd, error);
    });
  }

  const absent = missing.flatMap(({ kind, name, path }) => {
    const what = `${kind} "${name}"`;
    const defines = (object: KubeObject) => object.kind === kind && object.metadata.name === name;
    return unlessDefined(input, manifest, what, defines, errorAt(path, `${what} does not exist.`));
  });
  // The schema check also skips a kind that the file defines.
  const isOwnKind = input.file.manifests.some(({ object }) => isItsCrd(object));
  return [...absent, ...findings.filter((finding) => isOwnKind || !isLeftToSchema(finding))];
}

/** Indexes by distance from `line`, except that each object follows the prerequisites above it. */
function validationOrder(manifests: readonly Manifest[], line: number): Set<number> {
  const distances = manifests.map((each) => Math.max(each.line - line, line - each.endLine));
  const order = new Set<number>();
  let nextToScan = 0;
  const nearestFirst = [...manifests.keys()].sort((a, b) => distances[a]! - distances[b]!);
  for (const index of nearestFirst) {
    for (; nextToScan < index; nextToScan++) {
      if (prerequisiteKinds.includes(manifests[nextToScan]!.object.kind)) order.add(nextToScan);
    }
    order.add(index);
  }
  return order;
}

export class Validator {
  readonly #api: Api;
  /** An entry is added before its request, so that a change during the request invalidates it. */
  readonly #cache = new Map<Manifest['object'], { context: string; verdict?: Verdict }>();
  /** Outlives invalidation, so that marks do not flicker. */
  readonly #lastVerdicts = new WeakMap<Manifest['object'], Verdict>();

  constructor(api: Api) {
    this.#api = api;
  }

  /** Drops the verdicts that a change to an object can affect, or all of them. Returns whether there were any. */
  invalidate(changed?: { kind: string; name: string }): boolean {
    const { size } = this.#cache;
    for (const object of this.#cache.keys()) {
      const isItself = object.kind === changed?.kind && object.metadata.name === changed.name;
      if (!changed || isItself || affectsAdmission(changed, object)) this.#cache.delete(object);
    }
    return this.#cache.size < size;
  }

  /** If any object gets no verdict, it reports the diagnostics of the others and rejects. */
  async validate(input: Input, signal: AbortSignal, { line, turn, report }: Progress): Promise<Diagnostic[]> {
    const { file, project, isEdit } = input;
    const current = new Set(file.manifests.map(({ object }) => object));
    for (const object of this.#cache.keys()) {
      if (!current.has(object)) this.#cache.delete(object);
    }
    const role = kustomizeRole(file.name, project);
    if (role === 'patch') return [];

    const lines = file.text.split('\n');
    const manifests = file.manifests.filter(({ object }) => !isToolConfig(object));
    const untyped = [...missingTypeFields(file.text)];
    const marks = new Map<Manifest, Diagnostic[]>();
    const diagnostics = () => [...untyped, ...manifests.flatMap((manifest) => marks.get(manifest) ?? [])];
    const mark = (manifest: Manifest, verdict: Verdict) => {
      let findings = findingsOf(input, manifest, verdict);
      if (role) findings = findings.map((finding) => asWarning(finding, 'Unless kustomize changes it'));
      const located = findings.map((finding) => diagnosticOf(finding, manifest, lines));
      marks.set(manifest, located);
    };
    for (const manifest of manifests) {
      await turn();
      signal.throwIfAborted();
      const last = this.#lastVerdicts.get(manifest.object);
      if (last) mark(manifest, last);
    }

    const prerequisites: { index: number; object: KubeObject }[] = [];
    const errors: unknown[] = [];
    let dryRuns = 0;
    let failuresInRow = 0;
    for (const index of validationOrder(manifests, line)) {
      await turn();
      signal.throwIfAborted();
      const manifest = manifests[index]!;
      const { object } = manifest;
      const ownNamespace = object.metadata.namespace;
      const isUsable = typeof ownNamespace === 'string' && /^[\w-]+$/.test(ownNamespace);
      const namespace = isUsable ? ownNamespace : input.namespace;
      const assumed = prerequisites
        .filter((each) => each.index < index && affects(each.object, object, namespace))
        .map((each) => each.object);

      const context = JSON.stringify([namespace, assumed]);
      let entry = this.#cache.get(object);
      if (entry?.context !== context) entry = { context };
      this.#cache.set(object, entry);
      const isCached = entry.verdict !== undefined;
      if (!isCached && failuresInRow < maxFailures) {
        try {
          entry.verdict = await verdictOn(this.#api, object, namespace, signal, { assumed, isEdit });
          failuresInRow = 0;
        } catch (error) {
          errors.push(error);
          failuresInRow++;
        }
      }

      signal.throwIfAborted();
      if (!entry.verdict) {
        this.#lastVerdicts.delete(object);
        marks.delete(manifest);
        continue;
      }
      this.#lastVerdicts.set(object, entry.verdict);
      if (entry.verdict.prerequisite) prerequisites.push({ index, object: entry.verdict.prerequisite });
      mark(manifest, entry.verdict);
      if (isCached) continue;
      dryRuns++;
      if (dryRuns < batchSize || dryRuns % batchSize === 0) report(diagnostics());
    }
    if (errors.length === 0) return diagnostics();
    report(diagnostics());
    throw errors[0];
  }
}

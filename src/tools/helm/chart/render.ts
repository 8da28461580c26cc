// Renders the templates of a chart and its subcharts.

import { messageOf } from '../../../base/lib/errors.ts';
import { ExecError, Executor, runAsync } from '../../../base/lib/go-template/execute.ts';
import { type Functions, fn, type Task } from '../../../base/lib/go-template/function.ts';
import { ParseError } from '../../../base/lib/go-template/lex.ts';
import { parse } from '../../../base/lib/go-template/parse.ts';
import { type Dict, dict, fromJson, isNil, traversal, withMethods } from '../../../base/lib/go-template/value.ts';
import { isNotFound } from '../../kubectl/cli/errors.ts';
import type { Kube } from '../../kubectl/kube.ts';
import { groupVersion, type ListObject } from '../../kubectl/object.ts';
import { collectionPathOf, pathOf } from '../../kubectl/rest/discovery.ts';
import type { HelmIo } from '../context.ts';
import { standardFunctions } from '../functions/index.ts';
import { baseName } from '../paths.ts';
import { type Capabilities, capabilitiesObject, chartObject, filesObject } from './built-in-objects.ts';
import { type Chart, plainFilesOf, templatesOf, textIn } from './load.ts';
import { asDict } from './values.ts';

export interface RenderOptions {
  name: string;
  namespace: string;
  revision: number;
  isUpgrade: boolean;
  capabilities: Capabilities;
  /** Without it, `lookup` finds nothing. */
  kube?: Kube;
  /** Receives the messages of `required` and `fail`, which then do not stop rendering. */
  onFailure?(message: string): void;
}

/** Raised by the chart itself, with `required` or `fail`. */
class ChartFailure extends Error {}

function formatError(error: unknown): string {
  if (error instanceof ParseError) return `parse error at (${error.location}): ${error.detail}`;
  const calls: ExecError[] = [];
  for (let each = error; each instanceof ExecError; each = each.cause) calls.push(each);
  const cause = calls.at(-1)?.cause;
  if (cause instanceof ChartFailure) return `execution error at (${calls[0]!.location}): ${cause.message}`;
  return (
    calls.map(({ location, context, detail }) => `${location}\n  ${context}:\n    ${detail.trim()}`).join('\n') ||
    messageOf(error)
  );
}

async function lookup(kube: Kube, apiVersion: string, kind: string, namespace: string, name: string) {
  const { group, version } = groupVersion(apiVersion);
  const resource = await kube.discovery.forKind(group, version, kind);
  if (!resource) throw new Error(`unable to get apiresource from unstructured: ${apiVersion}, Kind=${kind}`);
  if (name && resource.namespaced && !namespace) return new Map();
  try {
    const path = name ? pathOf(resource, namespace, name) : collectionPathOf(resource, namespace);
    const found = await kube.client.json<ListObject>(path);
    const result = name ? found : { ...found, items: found.items.map((item) => ({ ...item, apiVersion, kind })) };
    const keepsIntegers = true;
    return fromJson(result, keepsIntegers);
  } catch (error) {
    if (isNotFound(error)) return new Map();
    throw error;
  }
}

const withoutNoValue = (text: string) => text.replaceAll('<no value>', '');

function createEngine(io: HelmIo, { kube, onFailure }: RenderOptions) {
  const fail = (message: string) => {
    if (!onFailure) throw new ChartFailure(message);
    onFailure(message);
    return '';
  };
  const functions: Functions = {
    ...standardFunctions(io.clock),
    include: fn('string any', (name, data) => {
      if (!executor.templates.has(name))
        throw new Error(`template: no template "${name}" associated with template "gotpl"`);
      return executor.execute(name, data ?? undefined);
    }),
    tpl: fn('string any', function* (text, data): Task {
      if (!text.includes('{{')) return withoutNoValue(text);
      // Definitions in the text are visible only while it runs.
      const outer = executor.templates;
      executor.templates = new Map(outer);
      executor.templates.delete('gotpl');
      parse({ name: 'gotpl', text }, functions, executor.templates);
      const output = yield* executor.execute('gotpl', data ?? undefined);
      executor.templates = outer;
      return withoutNoValue(output);
    }),
    required: fn('string any', (message, value) => (isNil(value) || value === '' ? fail(message) : value)),
    fail: fn('string', fail),
    lookup: fn('string string string string', (...args) => (kube ? lookup(kube, ...args) : new Map())),
    // As in Helm without --enable-dns.
    getHostByName: fn('string', () => ''),
  };
  const executor: Executor = new Executor(new Map(), {
    functions,
    missingKey: 'zero',
    maxSteps: 10_000_000,
    pause: io.pause,
  });
  return { functions, executor };
}

/** Returns the output by template path. `values` are the coalesced values. */
export async function render(
  io: HelmIo,
  root: Chart,
  values: Dict,
  options: RenderOptions,
): Promise<Map<string, string>> {
  const { name: Name, namespace: Namespace, revision, isUpgrade } = options;
  const Release = dict({
    Name,
    Namespace,
    Revision: BigInt(revision),
    IsUpgrade: isUpgrade,
    IsInstall: !isUpgrade,
    Service: 'Helm',
  });
  const Capabilities = capabilitiesObject(options.capabilities);
  const sources: { name: string; text: string; scope: Dict; BasePath: string }[] = [];
  const isPartial = (path: string) => baseName(path).startsWith('_');

  function collect(chart: Chart, own: Dict, path: string): Dict {
    const Subcharts: Dict = new Map();
    for (const each of chart.subcharts) {
      const { name } = each.metadata;
      Subcharts.set(name, collect(each, asDict(own.get(name)), `${path}/charts/${name}`));
    }
    const Values = withMethods(own, { AsMap: fn('', () => own) });
    const Chart = chartObject(chart.metadata, chart === root);
    const Files = filesObject(plainFilesOf(chart));
    const scope = dict({ Values, Release, Chart, Files, Capabilities, Subcharts });
    for (const [file] of templatesOf(chart))
      if (chart.metadata.type !== 'library' || isPartial(file))
        sources.push({
          name: `${path}/${file}`,
          text: textIn(chart.files, file),
          scope,
          BasePath: `${path}/templates`,
        });
    return scope;
  }
  collect(root, values, root.metadata.name);
  // Deepest first, so that a parent's definitions replace those of its subcharts.
  const depthOf = (path: string) => path.split('/').length;
  sources.sort((a, b) => depthOf(b.name) - depthOf(a.name) || (a.name < b.name ? 1 : -1));

  const { functions, executor } = createEngine(io, options);
  const outputs = new Map<string, string>();
  const limitTotal = traversal();
  try {
    for (const source of sources) {
      await io.pause();
      parse(source, functions, executor.templates);
    }
    for (const { name, scope, BasePath } of sources.filter((source) => !isPartial(source.name))) {
      scope.set('Template', dict({ Name: name, BasePath }));
      outputs.set(name, withoutNoValue(await runAsync(executor.execute(name, scope))));
      limitTotal(outputs.get(name));
    }
  } catch (error) {
    throw new Error(formatError(error));
  }
  return outputs;
}

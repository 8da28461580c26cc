// Finds the chart or kustomization that a file belongs to.

import { basename, dirname, nameOf, pathOf } from '../../../../base/files/path.ts';
import { shellQuote } from '../../../../base/lib/shell-quote.ts';
import { isKustomizationName } from '../../../../tools/manifests/limits.ts';

export interface Target {
  tool: 'helm' | 'kustomize';
  /** Relative to the home directory if it is inside it. */
  directory: string;
  /** Flags of `helm template`. */
  flags: string[];
}

export function targetOf(name: string, names: readonly string[]): Target | undefined {
  const path = pathOf(name);
  if (isKustomizationName(name)) return { tool: 'kustomize', directory: nameOf(dirname(path)), flags: [] };
  const charts = names.filter((each) => basename(each) === 'Chart.yaml').map((each) => dirname(pathOf(each)));
  // A subchart is rendered with its parent, which can override its values and templates.
  const roots = charts.filter((chart) => !charts.some((parent) => chart.startsWith(`${parent}/charts/`)));
  const helm = (chart: string, ...flags: string[]): Target => ({ tool: 'helm', directory: nameOf(chart), flags });
  const isValues = /values.*\.ya?ml$/.test(basename(path));
  const chart = roots.sort().findLast((each) => path.startsWith(`${each}/`));
  if (!chart) {
    const siblings = roots.filter((each) => dirname(each) === dirname(path));
    return isValues && siblings.length === 1 ? helm(siblings[0]!, '-f', name) : undefined;
  }
  const pathInChart = path.slice(chart.length + 1);
  if (pathInChart.endsWith('NOTES.txt')) return undefined;
  if (pathInChart.startsWith('templates/') && !basename(path).startsWith('_')) return helm(chart, '-s', pathInChart);
  const affectsWholeChart = /^(charts\/[^/]+\/)*(templates\/|(Chart|values)\.yaml$)/.test(pathInChart);
  if (affectsWholeChart) return helm(chart);
  return isValues && !pathInChart.startsWith('charts/') ? helm(chart, '-f', name) : undefined;
}

export function commandOf({ tool, directory, flags }: Target): string {
  const command = tool === 'helm' ? 'helm template' : 'kubectl kustomize';
  const args = [directory, ...flags].map(shellQuote);
  return [command, ...args].join(' ');
}

/** The innermost template line that a Helm error names. Its paths start with the chart's name, not its directory. */
export function errorLocation({ directory }: Target, error: string): { name: string; line: number } | undefined {
  const locations = [...error.matchAll(/\/(?<path>(?:charts|templates)\/[^\s:]+):(?<line>\d+)/g)];
  const { path, line } = locations.at(-1)?.groups ?? {};
  return path ? { name: nameOf(pathOf(`${directory}/${path}`)), line: Number(line) } : undefined;
}

// A report as text for a terminal. The result comes last, where it is still on the screen after a long table.

import { formatList } from '../../../explain/explanation.ts';
import { causeText } from '../causes/types/index.ts';
import { areComparable, compareReports } from '../compare.ts';
import type { Report } from '../report.ts';
import { adviceLines } from './advice-lines.ts';
import { type BadCell, badCells, cellNumbersText } from './bad-cells.ts';
import { comparisonText, transitionText } from './change-text.ts';
import { fieldText } from './field-text.ts';
import { modelText } from './model-text.ts';
import { labelsFor } from './names.ts';
import { assumptionList, type NoteList, notModelledLists } from './notes.ts';
import { renderTables } from './report-tables.ts';
import { shownCauses } from './shown-causes.ts';
import { coverageText, summaryText, summaryTone } from './summary-text.ts';
import { listItem, paragraph, type Screen, type Style, section, separated } from './terminal-text.ts';

export interface RenderOptions {
  /** An earlier report, to show what changed. It is ignored if it is of another application or source. */
  previous?: Report;
  columns?: number;
  color?: boolean;
  /** Such as "whatif replay", if cells can be replayed. */
  replayCommand?: string;
  /** If the report fails, it continues the output of `renderFailure`. */
  followsFailure?: boolean;
}

const defaultColumns = 80;
const minColumns = 36;
const maxListedChanges = 20;

const resultStyles = { survives: 'green', inconclusive: 'yellow', fails: 'red' } satisfies Record<string, Style>;

/** Each explanation once, under the fields and the cells that it applies to. */
function causeLines(bad: readonly BadCell[], screen: Screen): string[] {
  const all = bad.flatMap(({ number, cell }) => shownCauses(cell).map((cause) => ({ number, cause })));
  const blocks = [...Map.groupBy(all, ({ cause }) => causeText(cause))].map(([explanation, explained]) => {
    // Without a field to edit, one line can name all objects.
    const byField = Map.groupBy(explained, ({ cause }) => cause.field && fieldText(cause));
    const fields = [...byField.values()].map((cells) => {
      const subjects = new Set(cells.map(({ cause }) => fieldText(cause)));
      return `${cellNumbersText(cells)} ${formatList([...subjects])}`;
    });
    return [...fields.flatMap((text) => paragraph(text, screen)), ...paragraph(explanation, screen, { indent: 4 })];
  });
  return separated(blocks);
}

function noteLines({ heading, notes }: NoteList, screen: Screen): string[] {
  const items = notes.flatMap(({ names, text }) => listItem(names ? `${names}: ${text}` : text, screen));
  return section(heading, items, screen);
}

function changeLines(previous: Report, report: Report, screen: Screen): string[] {
  const comparison = compareReports(previous, report);
  const labels = labelsFor(report);
  const byDirection = Map.groupBy(comparison.changes, ({ direction }) => direction);
  const changes = [...(byDirection.get('worse') ?? []), ...(byDirection.get('better') ?? [])];
  const items = changes.slice(0, maxListedChanges).map((change) => {
    const cell = `${labels.disruptions(change.disruptions)}, ${labels.object(change.object)}`;
    return `${change.direction === 'worse' ? 'Worse' : 'Better'}: ${cell}: ${transitionText(change)}`;
  });
  if (changes.length > items.length) items.push(`and ${changes.length - items.length} more`);
  const [summary = '', ...others] = comparisonText(comparison);
  return [
    ...paragraph(summary, screen, { style: 'bold' }),
    ...[...others, ...items].flatMap((text) => listItem(text, screen)),
  ];
}

const screenOf = ({ columns, color = false }: RenderOptions): Screen => ({
  columns: Math.max(minColumns, columns || defaultColumns),
  color,
});

const findingLines = (report: Report, bad: readonly BadCell[], screen: Screen): string[] =>
  separated([
    paragraph(coverageText(report), screen),
    renderTables(report, bad, screen),
    section('What decided it', causeLines(bad, screen), screen),
  ]);

const summaryLines = (report: Report, screen: Screen): string[] =>
  paragraph(summaryText(report), screen, { style: resultStyles[summaryTone(report)] });

/** What can be read while edits are being tested. */
export function renderFailure(report: Report, options: RenderOptions = {}): string {
  const screen = screenOf(options);
  return `${separated([findingLines(report, badCells(report), screen), summaryLines(report, screen)]).join('\n')}\n\n`;
}

export function renderReport(report: Report, options: RenderOptions = {}): string {
  const { previous, replayCommand, followsFailure } = options;
  const screen = screenOf(options);
  const bad = badCells(report);
  const model = modelText(report).flatMap((text) => paragraph(text, screen));

  const ending = summaryLines(report, screen);
  if (replayCommand && bad.length > 0)
    ending.push(...paragraph(`To step through cell [1]: ${replayCommand} 1`, screen));

  const lines = separated([
    followsFailure && report.result === 'fails' ? [] : findingLines(report, bad, screen),
    section('What would help', adviceLines(report, bad, screen), screen),
    ...[assumptionList(report), ...notModelledLists(report)].map((list) => noteLines(list, screen)),
    section('The model', model, screen),
    previous && areComparable(previous, report) ? changeLines(previous, report, screen) : [],
    ending,
  ]);
  return `${lines.join('\n')}\n`;
}

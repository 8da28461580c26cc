// A sequence diagram as a standalone SVG file in the light theme. It uses no CSS or markers, which slide editors drop.

import type { Sequence } from '../../../explain/sequence/sequence.ts';
import { describeRow } from '../../../explain/sequence/text.ts';
import { type Color, Figure, fontSize, headHeight, rowHeight, type Shape, type Style } from './figure.ts';

/** These share their metrics, so labels fit on any system. */
export const exportFont = 'Arial, Helvetica, Liberation Sans, sans-serif';

const colors: Record<Color, string> = {
  surface: '#ffffff',
  ink: '#0f2032',
  'ink-2': '#40566a',
  'line-2': '#b9c7d2',
  accent: '#0a5ea6',
  'accent-soft': '#e0eefa',
  'accent-ink': '#ffffff',
  ready: '#13775c',
  'ready-soft': '#dbf1e9',
  waiting: '#8a5800',
  'waiting-soft': '#fcefd2',
  failed: '#b3261e',
  'failed-soft': '#fbe5e3',
  ended: '#5d6c78',
  'ended-soft': '#e6ebef',
};

/** XML cannot represent control characters or lone surrogates at all. */
const invalidInXml = /[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu;

const escapeXml = (text: string) =>
  text.replace(invalidInXml, ' ').replace(/[<>&"]/g, (char) => `&#${char.charCodeAt(0)};`);

function element({ tag, attributes, text = '' }: Shape): string {
  const pairs = Object.entries(attributes).map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`);
  return `<${tag}${pairs.join('')}>${escapeXml(text)}</${tag}>`;
}

function group(y: number, shapes: Shape[], title?: string): string {
  const titleElement = title ? `<title>${escapeXml(title)}</title>` : '';
  const content = shapes.map(element).join('');
  return `<g transform="translate(0 ${y})">${titleElement}${content}</g>`;
}

export function toSvg(sequence: Sequence, measure: Style['measure']): string {
  const { title, rows } = sequence;
  const figure = new Figure(sequence, { measure, color: (name) => colors[name] });
  const top = rowHeight + headHeight;
  const length = rows.length * rowHeight + 12;
  const width = Math.max(figure.width, measure(title, true) + 16);
  const height = top + length + rowHeight + 8;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="${exportFont}" font-size="${fontSize}">`,
    `<title>${escapeXml(title)}</title>`,
    element({ tag: 'rect', attributes: { width, height, fill: colors.surface } }),
    element({ tag: 'text', attributes: { x: 8, y: 17, fill: colors.ink, 'font-weight': 600 }, text: title }),
    group(top - 1, figure.lifelines(length)),
    group(rowHeight, figure.heads()),
    ...rows.map((row, i) => group(top + 4 + i * rowHeight, figure.row(row), describeRow(row))),
    group(top + length + 4, figure.legend()),
    '</svg>\n',
  ].join('\n');
}

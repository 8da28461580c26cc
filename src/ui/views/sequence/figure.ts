// Lays out a sequence diagram as SVG shapes, for both the page and the exported file. Rows have one height, so the page
// draws only those in view. Every label starts at the API server's lifeline, because every arrow starts or ends there.

import { apiServer, etcd, type Participant } from '../../../explain/sequence/participants.ts';
import type { Message, Row } from '../../../explain/sequence/rows.ts';
import type { Sequence } from '../../../explain/sequence/sequence.ts';
import { labelOf, remarksOf } from '../../../explain/sequence/text.ts';

export interface Shape {
  tag: 'rect' | 'path' | 'text';
  attributes: Record<string, string | number>;
  text?: string;
}

type Tone = 'accent' | 'waiting' | 'failed' | 'ready' | 'ended';
/** The names of design tokens. */
export type Color = Tone | `${Tone}-soft` | 'surface' | 'ink' | 'ink-2' | 'line-2' | 'accent-ink';

export interface Style {
  color: (name: Color) => string;
  /** The width of a text at `fontSize`. */
  measure: (text: string, bold: boolean) => number;
}

export const fontSize = 12;
export const rowHeight = 24;
export const headHeight = 36;
const arrowY = 19;
const lineHeight = 15;
const maxLabelWidth = 560;
const maxHeadWidth = 150;
const margin = 8;
/** The API server's lifeline is a bar, so that arrows visibly end at it. */
const serverWidth = 12;

const tagTones: Record<NonNullable<Row['tag']>, Tone> = {
  read: 'accent',
  'read again': 'accent',
  'cache updated': 'accent',
  'competing write': 'waiting',
  'stale write': 'failed',
  retry: 'ready',
};

export class Figure {
  readonly width: number;
  /** In a narrow figure, each row has room for a second line of text. */
  readonly rowHeight: number;
  readonly #style: Style;
  readonly #columns = new Map<string, { participant: Participant; x: number; width: number }>();

  /** Fills `available` pixels, or takes more if it must. Without them, it takes what the labels need. */
  constructor({ participants, rows }: Sequence, style: Style, available?: number) {
    this.#style = style;
    const headWidth = ({ name, caption }: Participant) =>
      Math.min(maxHeadWidth, Math.max(style.measure(name, true), style.measure(caption, false))) + 12;
    const isNarrow = available !== undefined && available < 600;
    const serverX = isNarrow ? 136 : 160;
    const longest = rows
      .flatMap(({ messages }) => messages.filter(({ type }) => type !== 'note').map(labelOf))
      .reduce((a, b) => (b.length > a.length ? b : a), '');
    const labelWidth = Math.min(maxLabelWidth, style.measure(longest, false) * 1.15) + 24;
    const clients = participants.slice(2);
    let x = serverX + headWidth(apiServer) / 2;
    const packed = clients.reduce((sum, each) => sum + headWidth(each) + 4, x + margin);
    const minWidth = isNarrow ? 360 : Math.max(serverX + labelWidth, 620);
    this.width = Math.ceil(Math.max(packed, minWidth, available ?? packed + labelWidth + 100));
    this.rowHeight = rowHeight + (this.width < 600 ? lineHeight : 0);
    // Spare room goes first to the labels, and then between the clients and to their right.
    const lead = Math.max(0, Math.min((this.width - packed) * 0.7, labelWidth - 70));
    const gap = Math.min(110, (this.width - packed - lead) / (clients.length + 1));
    this.#columns.set(etcd.id, { participant: etcd, x: 26, width: headWidth(etcd) });
    this.#columns.set(apiServer.id, { participant: apiServer, x: serverX, width: headWidth(apiServer) });
    x += lead;
    for (const participant of clients) {
      const width = headWidth(participant);
      this.#columns.set(participant.id, { participant, x: Math.round(x + 4 + width / 2), width });
      x += width + 4 + gap;
    }
  }

  heads(): Shape[] {
    return [...this.#columns.values()].flatMap(({ participant: { role, name, caption }, x, width }) => {
      const isServer = role === 'server';
      const line = (text: string, y: number, color: Color, bold: boolean) =>
        this.#text(this.#fit(text, maxHeadWidth, bold), x, y, color, bold, 'middle');
      return [
        this.#box(
          x - width / 2,
          3,
          width,
          headHeight - 4,
          isServer ? 'accent' : 'surface',
          isServer ? 'accent' : 'ink-2',
        ),
        line(name, caption ? 17 : 23, isServer ? 'accent-ink' : 'ink', true),
        ...(caption ? [line(caption, 30, 'ink-2', false)] : []),
      ];
    });
  }

  lifelines(height: number): Shape[] {
    return [...this.#columns.values()].map(({ participant, x }) =>
      participant.role === 'server'
        ? this.#path(`M${x} 0v${height}`, 'accent', { 'stroke-width': serverWidth })
        : this.#path(`M${x + 0.5} 0v${height}`, 'line-2', { 'stroke-width': 1 }),
    );
  }

  row(row: Row, background: Color = 'surface'): Shape[] {
    const { measure } = this.#style;
    const serverX = this.#x(apiServer);
    const notes = remarksOf(row);
    const isEmphasized = Boolean(row.pending || row.tag || row.delay);
    const notesWidth = notes ? measure(notes, isEmphasized) + 12 : 0;
    const limit = this.width - margin - (notes ? notesWidth + 6 : 0);
    const top = this.rowHeight - rowHeight;
    const shapes: Shape[] = [];
    let notesX = serverX + margin;
    for (const message of row.messages) {
      const { type, failed = false } = message;
      const [from, to] = [this.#x(message.from), this.#x(message.to)];
      const isPending = row.pending === true && message === row.messages.at(-1);
      const color = failed ? 'failed' : type === 'watch' ? 'accent' : type === 'response' ? 'ink-2' : 'ink';
      const [upper, text] = this.#wrap(labelOf(message), limit - serverX - 24, failed);
      const upperWidth = upper ? measure(upper, failed) : 0;
      const width = Math.max(measure(text, failed), type === 'note' ? upperWidth : 0);
      if (type === 'note') {
        const min = from < serverX ? margin : serverX + margin;
        const left = Math.max(min, Math.min(from - width / 2 - 6, this.width - margin - width - 12));
        const box = this.#box(
          left,
          3.5 + (upper ? 0 : top),
          width + 12,
          18 + (upper ? top : 0),
          failed ? 'failed-soft' : 'waiting-soft',
          failed ? 'failed' : 'waiting',
        );
        if (isPending) box.attributes['stroke-dasharray'] = '3 3';
        // The stubs mark whose note it is, where it covers several lifelines.
        shapes.push(
          this.#path(`M${from + 0.5} 0v${this.rowHeight}`, failed ? 'failed' : 'waiting', { 'stroke-width': 7 }),
        );
        shapes.push(box, this.#text(text, left + 6, top + 16.5, color, failed));
        if (upper) shapes.push(this.#text(upper, left + 6, 16.5, color, failed));
        notesX = left + width + 12 <= limit ? left + width + 18 : left - notesWidth - 6;
        continue;
      }
      const isStorage = Math.min(from, to) < serverX;
      const left = isStorage ? (from + to - width) / 2 - 2 : serverX + 18;
      const line = (content: string, y: number, length: number) => [
        this.#box(left - 1, y + 2, length + 3, lineHeight, background),
        this.#text(content, left, y + 14, color, failed),
      ];
      shapes.push(...(upper ? line(upper, 0, upperWidth) : []), ...line(text, top, width));
      const edge = (x: number) => (x === serverX ? x + (isStorage ? -serverWidth : serverWidth) / 2 : x);
      shapes.push(...this.#arrow(type, edge(from), edge(to), top + arrowY, color, isPending));
      if (isStorage) continue;
      const end = Math.max(from, to, left + width);
      notesX = (end <= limit ? end : left + width) + 6;
    }
    if (!notes) return shapes;
    const tone = row.pending ? 'accent' : row.tag ? tagTones[row.tag] : 'ended';
    return [
      ...shapes,
      this.#box(notesX, top + 2, notesWidth, 16, row.pending ? tone : `${tone}-soft`),
      this.#text(notes, notesX + 6, top + 14, row.pending ? 'accent-ink' : row.tag ? tone : 'ink-2', isEmphasized),
    ];
  }

  legend(): Shape[] {
    let [x, y] = [margin, 0];
    const entries = [
      ['request', 'request', 'ink'],
      ['response', 'response', 'ink-2'],
      ['watch', 'watch event', 'accent'],
      ['note', 'local step', 'waiting'],
    ] as const;
    const shapes = entries.flatMap(([type, text, color]) => {
      if (type === 'note' && this.rowHeight > rowHeight) [x, y] = [margin, 18];
      const sample =
        type === 'note'
          ? [this.#box(x, y + 6, 28, 12, 'waiting-soft', color)]
          : this.#arrow(type, x, x + 30, 12, color);
      const label = this.#text(text, x + 34, y + 16, 'ink-2');
      x += this.#style.measure(text, false) + 50;
      return [...sample, label];
    });
    return [...shapes, this.#text('rv = resourceVersion', x, y + 16, 'ink-2')];
  }

  /** Where to look to read a row. */
  focusX({ messages: [message] }: Row): number {
    return this.#x(message?.type === 'note' ? message.from : apiServer);
  }

  #x({ id }: Participant): number {
    return this.#columns.get(id)?.x ?? 0;
  }

  /** A label's upper line, which may be empty, and its lower line of at most `width`. */
  #wrap(label: string, width: number, bold: boolean): [string, string] {
    const { measure } = this.#style;
    const words = label.split(/(?<!\brv) /);
    const upper: string[] = [];
    if (this.rowHeight > rowHeight && measure(label, bold) > width) {
      const availableWidth = this.width - this.#x(apiServer) - 24;
      while (words.length > 1 && measure([...upper, words[0]].join(' '), bold) <= availableWidth)
        upper.push(...words.splice(0, 1));
    }
    return [upper.join(' '), this.#fit(words.join(' '), width, bold)];
  }

  #fit(text: string, width: number, bold: boolean): string {
    const chars = [...text].slice(0, 300);
    let fitted = chars.join('');
    while (chars.length > 1 && this.#style.measure(fitted, bold) > width) {
      chars.splice(-2);
      fitted = `${chars.join('')}…`;
    }
    return fitted;
  }

  /** As in UML: a call has a filled head, a reply is dashed, and an asynchronous message has an open head. */
  #arrow(type: Message['type'], from: number, to: number, y: number, color: Color, isPending = false): Shape[] {
    const direction = Math.sign(to - from);
    const tip = to - direction * (isPending ? 14 : 1.5);
    const head = `M${tip - direction * 7} ${y - 3.5}L${tip} ${y}l${-direction * 7} 3.5`;
    const dashes = isPending ? '1.5 3' : type === 'response' ? '5 3' : 'none';
    return [
      this.#path(`M${from} ${y}H${tip}`, color, { 'stroke-dasharray': dashes }),
      type === 'request' ? this.#path(`${head}z`, color, { fill: this.#style.color(color) }) : this.#path(head, color),
      ...(type === 'request' ? [this.#box(from - 2.5, y - 2.5, 5, 5, color)] : []),
    ];
  }

  #path(d: string, color: Color, more: Shape['attributes'] = {}): Shape {
    return {
      tag: 'path',
      attributes: { d, fill: 'none', stroke: this.#style.color(color), 'stroke-width': 1.3, ...more },
    };
  }

  #box(x: number, y: number, width: number, height: number, fill: Color, stroke?: Color): Shape {
    const { color } = this.#style;
    return {
      tag: 'rect',
      attributes: { x, y, width, height, rx: 4, fill: color(fill), ...(stroke && { stroke: color(stroke) }) },
    };
  }

  #text(text: string, x: number, y: number, color: Color, bold = false, anchor?: 'middle'): Shape {
    const fill = this.#style.color(color);
    return {
      tag: 'text',
      text,
      attributes: { x, y, fill, ...(bold && { 'font-weight': 600 }), ...(anchor && { 'text-anchor': anchor }) },
    };
  }
}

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
const narrowWidth = 600;
const headGap = 4;
const maxClientGap = 110;
const etcdX = 26;
/** In characters. */
const maxLabelLength = 300;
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

/** A space at which a label may wrap. "rv" stays with its number. */
const breakableSpace = /(?<!\brv) /;

/** A label's two lines. The upper one is empty unless the label wraps. */
interface Label {
  upper: string;
  lower: string;
}

/** The shapes of a message, and the horizontal extent of its label. */
interface Drawing {
  shapes: Shape[];
  left: number;
  width: number;
}

function colorOf({ type, failed }: Message): Color {
  if (failed) return 'failed';
  if (type === 'watch') return 'accent';
  return type === 'response' ? 'ink-2' : 'ink';
}

function remarkColors({ pending, tag }: Row): { fill: Color; ink: Color } {
  if (pending) return { fill: 'accent', ink: 'accent-ink' };
  if (tag) return { fill: `${tagTones[tag]}-soft`, ink: tagTones[tag] };
  return { fill: 'ended-soft', ink: 'ink-2' };
}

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
    const isNarrow = available !== undefined && available < narrowWidth;
    const serverX = isNarrow ? 136 : 160;
    const longest = rows
      .flatMap(({ messages }) => messages.filter(({ type }) => type !== 'note').map(labelOf))
      .reduce((a, b) => (b.length > a.length ? b : a), '');
    const labelWidth = Math.min(maxLabelWidth, style.measure(longest, false) * 1.15) + 24;

    const clients = participants.slice(2);
    let x = serverX + headWidth(apiServer) / 2;
    const packed = clients.reduce((sum, each) => sum + headWidth(each) + headGap, x + margin);
    const minWidth = isNarrow ? 360 : Math.max(serverX + labelWidth, 620);
    this.width = Math.ceil(Math.max(packed, minWidth, available ?? packed + labelWidth + 100));
    this.rowHeight = rowHeight + (this.width < narrowWidth ? lineHeight : 0);

    // Spare room goes first to the labels, and then between the clients and to their right.
    const lead = Math.max(0, Math.min((this.width - packed) * 0.7, labelWidth - 70));
    const gap = Math.min(maxClientGap, (this.width - packed - lead) / (clients.length + 1));
    this.#columns.set(etcd.id, { participant: etcd, x: etcdX, width: headWidth(etcd) });
    this.#columns.set(apiServer.id, { participant: apiServer, x: serverX, width: headWidth(apiServer) });
    x += lead;
    for (const participant of clients) {
      const width = headWidth(participant);
      this.#columns.set(participant.id, { participant, x: Math.round(x + headGap + width / 2), width });
      x += width + headGap + gap;
    }
  }

  heads(): Shape[] {
    return [...this.#columns.values()].flatMap(({ participant: { role, name, caption }, x, width }) => {
      const isServer = role === 'server';
      const line = (text: string, y: number, color: Color, bold: boolean) =>
        this.#text(this.#fit(text, maxHeadWidth, bold), x, y, color, bold, 'middle');
      const fill = isServer ? 'accent' : 'surface';
      const stroke = isServer ? 'accent' : 'ink-2';
      const ink = isServer ? 'accent-ink' : 'ink';
      const box = this.#box(x - width / 2, 3, width, headHeight - 4, fill, stroke);
      if (!caption) return [box, line(name, 23, ink, true)];
      return [box, line(name, 17, ink, true), line(caption, 30, 'ink-2', false)];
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
    const remarks = remarksOf(row);
    const isEmphasized = Boolean(row.pending || row.tag || row.delay);
    const remarksWidth = remarks ? measure(remarks, isEmphasized) + 12 : 0;
    const limit = this.width - margin - (remarks ? remarksWidth + 6 : 0);

    const shapes: Shape[] = [];
    let remarksX = serverX + margin;
    for (const message of row.messages) {
      const isPending = row.pending === true && message === row.messages.at(-1);
      const label = this.#wrap(labelOf(message), limit - serverX - 24, message.failed ?? false);
      const isNote = message.type === 'note';
      const drawing = isNote
        ? this.#note(message, label, isPending)
        : this.#labelledArrow(message, label, isPending, background);
      shapes.push(...drawing.shapes);

      const labelEnd = drawing.left + drawing.width;
      if (isNote) {
        const fitsOnRight = labelEnd + 12 <= limit;
        remarksX = fitsOnRight ? labelEnd + 18 : drawing.left - remarksWidth - 6;
      } else if (!this.#isStorage(message)) {
        const end = Math.max(this.#x(message.from), this.#x(message.to), labelEnd);
        remarksX = (end <= limit ? end : labelEnd) + 6;
      }
    }
    if (!remarks) return shapes;

    const top = this.#lowerLineTop;
    const { fill, ink } = remarkColors(row);
    shapes.push(this.#box(remarksX, top + 2, remarksWidth, 16, fill));
    shapes.push(this.#text(remarks, remarksX + 6, top + 14, ink, isEmphasized));
    return shapes;
  }

  get #lowerLineTop(): number {
    return this.rowHeight - rowHeight;
  }

  /** Whether a message is on etcd's side of the API server. */
  #isStorage({ from, to }: Message): boolean {
    return Math.min(this.#x(from), this.#x(to)) < this.#x(apiServer);
  }

  #note(message: Message, { upper, lower }: Label, isPending: boolean): Drawing {
    const { measure } = this.#style;
    const { failed = false } = message;
    const x = this.#x(message.from);
    const serverX = this.#x(apiServer);
    const top = this.#lowerLineTop;
    const width = Math.max(measure(lower, failed), upper ? measure(upper, failed) : 0);
    const minLeft = x < serverX ? margin : serverX + margin;
    const maxLeft = this.width - margin - width - 12;
    const left = Math.max(minLeft, Math.min(x - width / 2 - 6, maxLeft));

    const tone = failed ? 'failed' : 'waiting';
    const boxTop = upper ? 3.5 : 3.5 + top;
    const boxHeight = upper ? 18 + top : 18;
    const box = this.#box(left, boxTop, width + 12, boxHeight, `${tone}-soft`, tone);
    if (isPending) box.attributes['stroke-dasharray'] = '3 3';
    // The stubs mark whose note it is, where it covers several lifelines.
    const stubs = this.#path(`M${x + 0.5} 0v${this.rowHeight}`, tone, { 'stroke-width': 7 });

    const color = colorOf(message);
    const shapes = [stubs, box, this.#text(lower, left + 6, top + 16.5, color, failed)];
    if (upper) shapes.push(this.#text(upper, left + 6, 16.5, color, failed));
    return { shapes, left, width };
  }

  #labelledArrow(message: Message, { upper, lower }: Label, isPending: boolean, background: Color): Drawing {
    const { measure } = this.#style;
    const { type, failed = false } = message;
    const from = this.#x(message.from);
    const to = this.#x(message.to);
    const serverX = this.#x(apiServer);
    const isStorage = this.#isStorage(message);
    const width = measure(lower, failed);
    const left = isStorage ? (from + to - width) / 2 - 2 : serverX + 18;
    const color = colorOf(message);

    const shapes: Shape[] = [];
    const addLine = (text: string, y: number, length: number) => {
      shapes.push(this.#box(left - 1, y + 2, length + 3, lineHeight, background));
      shapes.push(this.#text(text, left, y + 14, color, failed));
    };
    if (upper) addLine(upper, 0, measure(upper, failed));
    addLine(lower, this.#lowerLineTop, width);

    const serverEdge = isStorage ? serverX - serverWidth / 2 : serverX + serverWidth / 2;
    const edge = (x: number) => (x === serverX ? serverEdge : x);
    shapes.push(...this.#arrow(type, edge(from), edge(to), this.#lowerLineTop + arrowY, color, isPending));
    return { shapes, left, width };
  }

  legend(): Shape[] {
    const entries = [
      { type: 'request', text: 'request', color: 'ink' },
      { type: 'response', text: 'response', color: 'ink-2' },
      { type: 'watch', text: 'watch event', color: 'accent' },
      { type: 'note', text: 'local step', color: 'waiting' },
    ] as const;
    const shapes: Shape[] = [];
    let x = margin;
    let y = 0;
    for (const { type, text, color } of entries) {
      const startsSecondLine = type === 'note' && this.rowHeight > rowHeight;
      if (startsSecondLine) {
        x = margin;
        y = 18;
      }
      if (type === 'note') shapes.push(this.#box(x, y + 6, 28, 12, 'waiting-soft', color));
      else shapes.push(...this.#arrow(type, x, x + 30, 12, color));
      shapes.push(this.#text(text, x + 34, y + 16, 'ink-2'));
      x += this.#style.measure(text, false) + 50;
    }
    return [...shapes, this.#text('rv = resourceVersion', x, y + 16, 'ink-2')];
  }

  /** Where to look to read a row. */
  focusX({ messages: [message] }: Row): number {
    return this.#x(message?.type === 'note' ? message.from : apiServer);
  }

  #x({ id }: Participant): number {
    return this.#columns.get(id)?.x ?? 0;
  }

  /** Splits a label so that its lower line is at most `width` wide. */
  #wrap(label: string, width: number, bold: boolean): Label {
    const { measure } = this.#style;
    const words = label.split(breakableSpace);
    const upper: string[] = [];
    if (this.rowHeight > rowHeight && measure(label, bold) > width) {
      const availableWidth = this.width - this.#x(apiServer) - 24;
      while (words.length > 1 && measure([...upper, words[0]].join(' '), bold) <= availableWidth)
        upper.push(...words.splice(0, 1));
    }
    return { upper: upper.join(' '), lower: this.#fit(words.join(' '), width, bold) };
  }

  #fit(text: string, width: number, bold: boolean): string {
    const chars = [...text].slice(0, maxLabelLength);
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
    let dashes = 'none';
    if (isPending) dashes = '1.5 3';
    else if (type === 'response') dashes = '5 3';
    const shaft = this.#path(`M${from} ${y}H${tip}`, color, { 'stroke-dasharray': dashes });
    if (type !== 'request') return [shaft, this.#path(head, color)];

    const filledHead = this.#path(`${head}z`, color, { fill: this.#style.color(color) });
    const originDot = this.#box(from - 2.5, y - 2.5, 5, 5, color);
    return [shaft, filledHead, originDot];
  }

  #path(d: string, color: Color, more: Shape['attributes'] = {}): Shape {
    return {
      tag: 'path',
      attributes: { d, fill: 'none', stroke: this.#style.color(color), 'stroke-width': 1.3, ...more },
    };
  }

  #box(x: number, y: number, width: number, height: number, fill: Color, stroke?: Color): Shape {
    const { color } = this.#style;
    const attributes: Shape['attributes'] = { x, y, width, height, rx: 4, fill: color(fill) };
    if (stroke) attributes['stroke'] = color(stroke);
    return { tag: 'rect', attributes };
  }

  #text(text: string, x: number, y: number, color: Color, bold = false, anchor?: 'middle'): Shape {
    const attributes: Shape['attributes'] = { x, y, fill: this.#style.color(color) };
    if (bold) attributes['font-weight'] = 600;
    if (anchor) attributes['text-anchor'] = anchor;
    return { tag: 'text', text, attributes };
  }
}

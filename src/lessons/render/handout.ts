// Renders a Markdown file among the editor's files as safe HTML, with the buttons of markdown.ts. Unlike a lesson, it
// has headings of every level, and its links and images name other files.

import DOMPurify from 'dompurify';
import { Lexer, Parser } from 'marked';
import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { pictureName, rasterUrl } from '../killercoda/pictures.ts';
import { binaryMark } from '../killercoda/scenario.ts';
import { renderDiagram } from './diagram.ts';
import { linkedFile, localUrl } from './handout-links.ts';
import { markUntranslatable } from './language-marks.ts';
import { addRunButtons, allowed, lessonLink, shellClass } from './markdown.ts';

/** The files that a handout can refer to. */
export interface HandoutFiles {
  names: readonly string[];
  get(name: string): { bytes: Uint8Array; text: string } | undefined;
}

const allowedInHandouts = {
  ALLOWED_TAGS: [...allowed.ALLOWED_TAGS, 'h2', 'details', 'summary', 'b', 'i', 'sub', 'sup'],
  ALLOWED_ATTR: allowed.ALLOWED_ATTR,
  ALLOW_DATA_ATTR: false,
  ALLOW_ARIA_ATTR: false,
};

const externalLink = /^(https?|mailto):/i;
const frontMatter = /^---\n(\w[\w-]*:.*\n)(.*\n)*?---\n/;
const headingTag = /<(\/?)h([1-6])\b/g;
const taskCheckbox = /<input (checked="" )?disabled="" type="checkbox">/g;
const promptLine = /^\$ /m;

/** As GitHub derives it from a heading's text. */
const anchorOf = (heading: string) =>
  heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

/** An image on the web becomes a link, because loading it would contact its server. */
function pictureFor(image: HTMLImageElement, from: string, files: HandoutFiles): Element | string {
  const href = image.getAttribute('src') ?? '';
  const label = `[Picture${image.alt && `: ${image.alt}`}]`;
  if (externalLink.test(href))
    return image.closest('a') ? label : Object.assign(document.createElement('a'), { href, text: label });
  const file = files.get(linkedFile(href, from, files.names) ?? '');
  if (!file) return label;
  const src = rasterUrl(binaryMark + base64OfBytes(file.bytes));
  if (!src) return renderDiagram(file.text, image.alt) ?? label;
  return Object.assign(document.createElement('img'), { src, alt: image.alt, className: 'diagram raster' });
}

/** A link to a missing file or heading becomes plain text. */
function replaceLink(link: HTMLAnchorElement, from: string, files: HandoutFiles, anchors: readonly string[]): void {
  const href = link.getAttribute('href') ?? '';
  if (lessonLink.test(href)) return;
  const local = localUrl(href);
  if (externalLink.test(href) && !local) {
    Object.assign(link, { target: '_blank', rel: 'noopener noreferrer' });
    return;
  }
  const anchor = href.startsWith('#') ? pictureName(href.slice(1)) : undefined;
  const file = href && anchor === undefined ? linkedFile(href, from, files.names) : undefined;
  const target = local?.href ?? file ?? (anchor && anchors.includes(anchor) ? `#${anchor}` : undefined);
  if (!target) {
    link.replaceWith(...link.childNodes);
    return;
  }
  const button = Object.assign(document.createElement('button'), { type: 'button' });
  button.dataset['go'] = target;
  button.append(...link.childNodes);
  link.replaceWith(button);
}

/** A link's `data-go` is a file's name, a URL on localhost, or "#" and the `data-anchor` of a heading. Requires a DOM. */
export function renderHandout(name: string, text: string, files: HandoutFiles): string {
  const html = Parser.parse(Lexer.lex(text.replace(frontMatter, '')))
    // The page has the only h1.
    .replace(headingTag, (_, slash, level) => `<${slash}h${Math.min(Number(level) + 1, 4)}`)
    .replace(taskCheckbox, (_, checked) => (checked ? '☑' : '☐'));
  const fragment = DOMPurify.sanitize(html, { ...allowedInHandouts, RETURN_DOM_FRAGMENT: true });
  if (!fragment) return '';
  // A block without a language, or with prompts, often shows output.
  for (const code of fragment.querySelectorAll('pre > code'))
    if (shellClass.test(code.className) && !promptLine.test(code.textContent ?? '')) addRunButtons(code, false);
  for (const element of fragment.querySelectorAll(':not(img)'))
    for (const attribute of ['class', 'src', 'alt']) element.removeAttribute(attribute);
  const headings = [...fragment.querySelectorAll<HTMLElement>('h2, h3, h4')];
  for (const heading of headings) heading.dataset['anchor'] = anchorOf(heading.textContent ?? '');
  const anchors = headings.map(({ dataset }) => dataset['anchor'] ?? '');
  // The fragment's document is inert. Images must be replaced before they move to the page's, which would load them.
  for (const image of fragment.querySelectorAll('img')) image.replaceWith(pictureFor(image, name, files));
  for (const link of fragment.querySelectorAll('a')) replaceLink(link, name, files, anchors);
  markUntranslatable(fragment);
  const holder = document.createElement('div');
  holder.append(fragment);
  return holder.innerHTML;
}

// Renders lesson text as safe HTML. DOMPurify removes everything but basic formatting, and then this file adds diagrams
// and the elements that the page acts on:
//
//   <button data-run="kubectl get pods">        after each command; with data-on="node", it runs in a node's shell
//   <button data-go="web.yaml#spec.replicas">   for a link to a part of the page

import DOMPurify from 'dompurify';
import { Lexer, Parser } from 'marked';
import { attempt } from '../../base/lib/errors.ts';
import type { Lesson } from '../format/format.ts';
import { imagePath } from '../format/images.ts';
import { addCodeActions } from '../killercoda/code-actions.ts';
import { pictureName, rasterUrl } from '../killercoda/pictures.ts';
import { renderDiagram } from './diagram.ts';
import { inLanguage, markUntranslatable } from './language-marks.ts';

/** Links to an editor file, an object or process, or the timeline. */
const pageLink =
  /^(show:[\w./-]+|timeline:.+|([\w-]+\/)*Dockerfile|[\w%-][\w%./-]*\.(ya?ml|json|txt|conf|sh|py|js|ts)(#[\w.[\]"/%-]*)?)$/i;

/** A step of another lesson, which the page opens when its URL changes. */
export const lessonLink = /^#lesson\/[\w.-]+(\/[\w-]+)?$/;

/** The class of a code block that gets run buttons. That includes the empty class of one without a language. */
const runnableClass = /^(|language-(sh|bash|shell|console|node))$/;
export const shellClass = /^language-(sh|bash|shell)$/;
const leadingComments = /^(\s*#.*(\n|$))+/;
/** A line continuation, a here-document, an indented line, or a loop or "if" that does not end on its line. */
const multilineSyntax = /\\$|<<|^[ \t]+\S|^(for|while|if) (?!.*\b(done|fi)\b)/m;

/** marked percent-encodes the brackets of a field path and the spaces of a timeline search. */
function decodeLink(href: string): string {
  return attempt(() => decodeURI(href)) ?? href;
}

export const allowed = {
  ALLOWED_TAGS: [
    'p',
    'em',
    'strong',
    'code',
    'pre',
    'ul',
    'ol',
    'li',
    'a',
    'blockquote',
    'h3',
    'h4',
    'table',
    'thead',
    'tbody',
    'tr',
    'th',
    'td',
    'br',
    'hr',
    'del',
    'kbd',
    'img',
  ],
  // class (a code block's language), src and alt are read and then removed
  ALLOWED_ATTR: ['href', 'title', 'start', 'class', 'src', 'alt'],
  ADD_URI_SAFE_ATTR: ['src', 'start'],
  ALLOW_DATA_ATTR: false,
  ALLOW_ARIA_ATTR: false,
  ALLOWED_URI_REGEXP: new RegExp(`^https?:|${lessonLink.source}|${pageLink.source}`, 'i'),
};

/** Scenarios fold their solutions, and have no links into the page. */
const allowedInScenarios = {
  ...allowed,
  ALLOWED_TAGS: [...allowed.ALLOWED_TAGS, 'details', 'summary', 'b', 'i'],
  ALLOWED_URI_REGEXP: /^https?:/i,
};

/** What a text can refer to elsewhere in its lesson. */
type Context = Partial<Pick<Lesson, 'diagrams' | 'links' | 'killercoda' | 'language'>>;

function lexerFor({ links }: Context): Lexer {
  const lexer = new Lexer();
  Object.assign(lexer.tokens.links, links);
  return lexer;
}

/** Requires a DOM. */
export function renderMarkdown(text: string, context: Context = {}): string {
  const html = sanitize(Parser.parse(lexerFor(context).lex(text)), context);
  return inLanguage('div', html, context.language);
}

/** Renders text without block elements. */
export function renderInline(text: string, context: Context = {}): string {
  const html = sanitize(Parser.parseInline(lexerFor(context).inlineTokens(text)), context);
  return inLanguage('span', html, context.language);
}

function sanitize(html: string, { diagrams = [], killercoda }: Context): string {
  // a scenario's headings go below the step's title
  const source = killercoda ? html.replace(/<(\/?)h[1-6]\b/g, '<$1h4') : html;
  const fragment = DOMPurify.sanitize(source, {
    ...(killercoda ? allowedInScenarios : allowed),
    RETURN_DOM_FRAGMENT: true,
  });
  if (!fragment) return '';
  if (killercoda) addCodeActions(fragment);
  else
    for (const code of fragment.querySelectorAll('pre > code'))
      if (runnableClass.test(code.className)) addRunButtons(code, code.className === 'language-node');
  for (const element of fragment.querySelectorAll(':not(img)'))
    for (const name of ['class', 'src', 'alt']) element.removeAttribute(name);
  // The fragment's document is inert. Images must be replaced before they move to the page's, which would load them.
  for (const image of fragment.querySelectorAll('img')) {
    if (killercoda) {
      image.replaceWith(scenarioPicture(image, diagrams));
      continue;
    }
    const path = imagePath(image.getAttribute('src') ?? '');
    const file = diagrams.find(({ name }) => name === path);
    image.replaceWith((file && renderDiagram(file.text, image.alt)) ?? image.alt);
  }
  for (const link of fragment.querySelectorAll('a')) {
    const to = link.getAttribute('href') ?? '';
    if (pageLink.test(to)) {
      const button = document.createElement('button');
      button.type = 'button';
      button.dataset['go'] = decodeLink(to);
      button.append(...link.childNodes);
      link.replaceWith(button);
    } else if (!lessonLink.test(to)) {
      link.target = '_blank';
      link.rel = 'noopener noreferrer';
    }
  }
  markUntranslatable(fragment);
  const holder = document.createElement('div');
  holder.append(fragment);
  return holder.innerHTML;
}

/** A picture that does not come with the scenario becomes its description, with a link if it is on the web. */
function scenarioPicture(image: HTMLImageElement, files: Lesson['diagrams']): Element | string {
  const href = image.getAttribute('src') ?? '';
  const text = files.find(({ name }) => name === pictureName(href))?.text ?? '';
  const src = rasterUrl(text);
  if (src)
    return Object.assign(document.createElement('img'), {
      src,
      alt: image.alt || 'Picture',
      className: 'diagram raster',
    });
  const label = `[Picture${image.alt && `: ${image.alt}`}]`;
  const isLink = /^https?:\/\//i.test(href) && !image.closest('a');
  return (
    renderDiagram(text, image.alt) ??
    (isLink ? Object.assign(document.createElement('a'), { href, text: label }) : label)
  );
}

/** Adds a button after each line, or one for the whole block if it has a multi-line command. */
export function addRunButtons(code: Element, onNode: boolean): void {
  const text = (code.textContent ?? '').replace(/\n$/, '').replaceAll('\u00a0', ' ');
  const isMultiline = multilineSyntax.test(text);
  const commands = isMultiline ? [text] : text.split('\n');
  code.replaceChildren();
  for (const command of commands) {
    code.append(command);
    // In a block of another kind, a leading "#" often names a file or is a root prompt.
    const run = shellClass.test(code.className) ? command.replace(leadingComments, '') : command;
    if (run.trim() && !run.startsWith('#')) {
      const button = document.createElement('button');
      button.type = 'button';
      button.dataset['run'] = run;
      if (onNode) button.dataset['on'] = 'node';
      code.append(button);
    }
    code.append('\n');
  }
}

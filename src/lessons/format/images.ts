// Resolves and validates the images that lesson text refers to.

import { LessonError } from './lesson-error.ts';

/** The path of an image in the lesson's folder. Undefined for a URL, or a path that leaves the folder. */
export function imagePath(href: string): string | undefined {
  let path = href.replace(/[?#].*/, '');
  try {
    path = decodeURIComponent(path);
  } catch {
    // the name contains a literal %
  }
  const segments = path.split(/[/\\]/).filter((segment) => segment !== '.');
  const isUnsafe = (segment: string) => segment === '' || segment === '..' || /[:\t\r\n]/.test(segment);
  return segments.some(isUnsafe) ? undefined : segments.join('/');
}

export const isSvg = (path: string): boolean => /\.svg$/i.test(path);

export const parseSvg = (source: string) => new DOMParser().parseFromString(source, 'image/svg+xml');

/** Why a file cannot be displayed. Node has no XML parser, so there only the root element is checked. */
export function svgError(file: string, source: string): LessonError | undefined {
  const hasSvgElement = /<svg[\s>]/.test(source) && /<\/svg\s*>/.test(source);
  const isHtml = /^\s*<(!doctype )?html/i.test(source);
  if (!hasSvgElement || isHtml) return new LessonError(file, 1, 'invalid SVG: expected <svg> ... </svg>');
  if (typeof DOMParser === 'undefined') return undefined;
  const error = parseSvg(source).querySelector('parsererror');
  if (!error) return undefined;
  const message = (error.querySelector('div') ?? error).textContent ?? '';
  const line = /line (?:number )?(\d+)/i.exec(message)?.[1] ?? 1;
  return new LessonError(file, Number(line), `invalid SVG: ${message.split('\n')[0]}`);
}

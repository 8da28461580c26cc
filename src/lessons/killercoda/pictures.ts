// Finds the pictures that come with a scenario. Others are never loaded, because that would contact their servers.

import { attempt } from '../../base/lib/errors.ts';
import { resolvePath } from '../../cluster/learner/imported-lesson.ts';
import { referencesOf } from '../format/references.ts';
import { binaryMark } from './scenario.ts';

/** How each format starts in Base64. */
const signatures = { png: 'iVBORw0KGg', jpeg: '/9j/', gif: 'R0lGOD', webp: 'UklGR' };

export const isRaster = (path: string): boolean => /\.(png|jpe?g|gif|webp)$/i.test(path);

/** The data URL of an imported file, if its content is a raster image. */
export function rasterUrl(text: string): string | undefined {
  for (const [type, signature] of Object.entries(signatures)) {
    if (text.startsWith(binaryMark + signature)) return `data:image/${type};base64,${text.slice(binaryMark.length)}`;
  }
  return undefined;
}

/** A picture's lookup key, which is the same for a URL in Markdown and for its percent-encoded form in HTML. */
export function pictureName(href: string): string {
  const name = href.replace(/[?#].*/, '');
  return attempt(() => decodeURIComponent(name)) ?? name;
}

/** The pictures in the Markdown file at `file`. Those in the collection have a `path`. */
export function picturesIn(markdown: string, file: string, root: string, exists: (path: string) => boolean) {
  const references = /!\[|<img/i.test(markdown) ? referencesOf(markdown) : [];
  const images = references.filter(({ type }) => type === 'image');
  return images.map(({ href }) => {
    const name = pictureName(href);
    const candidates = [
      resolvePath(`${file}/../`, name),
      resolvePath(root, name),
      // Katacoda served them at /USER/scenarios/NAME/assets/
      resolvePath(root, name.replace(/^.*\/assets\//, 'assets/')),
    ];
    const isSupported = isRaster(name) || /\.svg$/i.test(name);
    return { name, path: isSupported ? candidates.find(exists) : undefined };
  });
}

// The bundled images, as completions.

import { downloadCurrentJson } from '../../../base/env/download.ts';
import { dockerHubPrefix } from '../../../kubernetes/cri/image-reference.ts';
import type { Descriptor } from '../../../nodes/image-store/bundled-registry.ts';
import { repositoryOf, tagsOf } from '../../../nodes/image-store/catalogue.ts';
import type { Suggestion } from '../../../tools/manifests/references/completion.ts';

let cached: Suggestion[] | undefined;

/** Empty if the site was built without images, or cannot be reached. */
export async function bundledImages(): Promise<Suggestion[]> {
  if (cached) return cached;
  try {
    const url = new URL('images/index.json', document.baseURI).href;
    const { manifests } = await downloadCurrentJson<{ manifests: Descriptor[] }>(url);
    // Every valid spelling is listed, or Enter after "nginx" would accept a longer one.
    const names = manifests.flatMap((entry) => {
      const repository = repositoryOf(entry).replace(dockerHubPrefix, '');
      return tagsOf(entry).flatMap((tag) => [`${repository}:${tag}`, ...(tag === 'latest' ? [repository] : [])]);
    });
    cached = [...new Set(names)].map((text) => ({ text, detail: 'bundled' }));
    return cached;
  } catch {
    return [];
  }
}

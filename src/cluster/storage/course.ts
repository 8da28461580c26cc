// The course that this site publishes, as named in its index.html.

function readMeta(): { url: string; key: string } | undefined {
  const meta = globalThis.document?.querySelector?.<HTMLMetaElement>('meta[name="drydock-course"]');
  if (!meta) return undefined;
  const site = new URL('./', document.baseURI);
  return { url: new URL(meta.content, site).href, key: site.pathname + meta.dataset['id'] };
}

/** `url` is that of its JSON file. `key` identifies its students' stored data within the origin. */
export const siteCourse = readMeta();

// The language that a course declares for its own text.
//
// It is set only on that text, because <html lang> is the language of the interface. Firefox translates only elements
// in the language that it translates from, so it leaves that text alone.

/** The HTML attributes of text in that language. */
export interface TextLanguage {
  lang: string;
  dir: 'ltr' | 'rtl';
}

/** The title of the section that `assignments` adds. It is English in every course. */
export const assignmentsTitle = 'Programming assignments';

/** ISO 15924 codes. `Intl.Locale.getTextInfo` is not in every supported runtime. */
const rightToLeftScripts = ['Adlm', 'Arab', 'Aran', 'Hebr', 'Mand', 'Nkoo', 'Rohg', 'Samr', 'Syrc', 'Thaa'];

/** Returns undefined unless `tag` is a BCP 47 tag of a known language. */
export function parseLanguage(tag: string): TextLanguage | undefined {
  let locale: Intl.Locale;
  try {
    locale = new Intl.Locale(tag);
  } catch {
    return undefined;
  }
  // Older runtimes have no `language` for "und" (undetermined). Newer ones maximize it to English.
  const hasLanguage = locale.language && locale.language !== 'und';
  // "German" and the country code "jp" are well-formed tags too, but no language has them, so they have no script.
  const isKnown = hasLanguage && new Intl.Locale(locale.language).maximize().script !== undefined;
  if (!isKnown) return undefined;
  const { script = '' } = locale.maximize();
  return { lang: locale.toString(), dir: rightToLeftScripts.includes(script) ? 'rtl' : 'ltr' };
}

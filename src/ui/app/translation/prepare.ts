// Loads the translation guard.

/** Returns a function to await before mounting. It waits for the guard only if the loading screen is translated. */
export function prepareForTranslation(): () => Promise<void> | undefined {
  const guarding = import('./guard.ts').then(
    ({ guardAgainstTranslators }) => guardAgainstTranslators(),
    // watchLoadFailures reports it, and an untranslated page does not need it.
    () => {},
  );
  return () => (document.documentElement.lang === 'en' ? undefined : guarding);
}

// Tells a word that is typed outside a text field from single-letter shortcuts.

/** The longest pause within a word, in ms. */
const gap = 1000;
const shortcutLetters = 'celnpt';

/** Returns a function that takes each key press, and reports whether it is part of a word. */
export function watchForWords(): (event: Pick<KeyboardEvent, 'key' | 'timeStamp'>) => boolean {
  let last = -gap;
  let isWord = false;
  return ({ key, timeStamp }) => {
    if (!/^[a-z]$/i.test(key)) return false;
    // Shortcuts may follow each other quickly, except for `e`, after which the rest of a word would edit a file.
    const continuesWord = timeStamp - last < gap && (isWord || key === 'e');
    isWord = !shortcutLetters.includes(key) || continuesWord;
    last = timeStamp;
    return isWord;
  };
}

// Shows the Vim engine's prompts for ":" and "/", and passes keys to them.

type Hook = (event: KeyboardEvent, value: string, close: (value?: string) => void) => unknown;

interface PromptOptions {
  value?: string;
  onKeyDown?: Hook;
  onKeyUp?: Hook;
}

/** An optional range and :t, :co or :m, directly followed by a digit. */
const copyOrMoveBeforeDigit = /^[^a-z/?]*(?:t|co|m)(?=\d)/;

export class CommandLine {
  /** The line that is being executed. */
  running = '';
  readonly #host: HTMLElement;
  readonly #onClose: () => void;
  #prompt: (PromptOptions & { input: HTMLInputElement; submit: ((value: string) => void) | undefined }) | undefined;

  constructor(host: HTMLElement, onClose: () => void) {
    this.#host = host;
    this.#onClose = onClose;
  }

  get isOpen(): boolean {
    return this.#prompt !== undefined;
  }

  open(template: HTMLElement, submit?: (value: string) => void, options: PromptOptions = {}): () => void {
    const input = template.querySelector('input');
    // Without an input, this is the notice that a macro is being recorded.
    this.#host.append(template);
    if (!input) return () => template.remove();
    this.#prompt = { ...options, input, submit };
    input.value = options.value ?? '';
    input.ariaLabel = 'Vim command line';
    input.onkeyup = (event) => options.onKeyUp?.(event, input.value, this.#update);
    input.focus();
    return this.#update;
  }

  /** Returns false to leave a key to the input element. */
  press(event: KeyboardEvent): boolean {
    const { input, onKeyDown, submit } = this.#prompt!;
    input.focus();
    if (onKeyDown?.(event, input.value, this.#update) || !this.#prompt || event.defaultPrevented) return true;
    if (event.key === 'Enter') {
      this.#update();
      this.running = input.value;
      // The engine would read the digits of `:t0` as part of the command's name.
      const isEx = input.parentElement?.textContent === ':';
      submit?.(isEx ? input.value.replace(copyOrMoveBeforeDigit, '$& ') : input.value);
      this.running = '';
      return true;
    }
    // The input element handles real key presses, except Tab. Synthetic ones do not change its text by themselves.
    if (event.isTrusted) return event.key === 'Tab';
    if (event.key === 'Backspace') input.value = input.value.slice(0, -1);
    else if ([...event.key].length === 1 && !event.ctrlKey) input.value += event.key;
    return true;
  }

  /** Sets the text, or closes the prompt if there is none. */
  readonly #update = (value?: string): void => {
    if (!this.#prompt) return;
    const { input } = this.#prompt;
    if (value !== undefined) input.value = value;
    else {
      this.#prompt = undefined;
      this.#onClose();
      input.closest('div')?.remove();
    }
  };
}

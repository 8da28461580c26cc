<!-- The card that resumes the learner's work, or starts the next lesson. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';
  import { lessonHash } from '../session/lesson-url.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import type { Target } from './resume.ts';

  let { session, target }: { session: LessonSession; target: Target | undefined } = $props();
  const resuming = { label: 'Continue where you left off', action: 'Continue' };
  const wording = {
    lesson: resuming,
    exam: resuming,
    next: { label: 'Next lesson', action: 'Start the lesson' },
    first: { label: 'First lesson', action: 'Start the course' },
  };
</script>

{#if target}
  {const { kind, id, title, detail, recap } = $derived(target)}
  <section class="wrap-row" aria-label={wording[kind].label}>
    <div>
      <p class="label">{wording[kind].label}</p>
      <strong {...target.titleLanguage}>{title}</strong>
      <p {...target.detailLanguage}>{detail}</p>
      {#if recap}
        <p>
          <a href={lessonHash(recap.id, recap.steps?.at(-1)?.name)}>
            Answer the closing questions of “<span {...recap.language}>{recap.title}</span>”
          </a>
        </p>
      {/if}
    </div>
    <button
      type="button"
      class="btn primary"
      onclick={() => (kind === 'exam' ? session.openExam(id) : session.open(id))}
    >
      {wording[kind].action}<Icon name="chevron" size={14} />
    </button>
  </section>
{/if}

<style>
  section {
    flex: 999 1 560px;
    align-items: center;
    gap: 10px 24px;
    min-width: 0;
    padding: 12px 16px;
    border: 1px solid color-mix(in srgb, var(--accent) 35%, transparent);
    border-radius: var(--r-l);
    background: var(--accent-soft);
  }

  div {
    flex: 999 1 280px;
    min-width: 0;
  }

  .label {
    color: var(--accent);
    font-size: var(--t-s);
  }

  strong {
    display: block;
    margin: 2px 0;
    color: var(--ink);
    font-size: 17px;
    line-height: 1.3;
  }

  .btn {
    flex: 1 0 auto;
    height: 40px;
    padding: 0 14px 0 18px;
    border-radius: var(--r-m);
    font-size: 14px;
  }
</style>

<!-- Asks who this is when a class link is opened, and resumes progress reports if the learner has already joined. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { attempt } from '../../../base/lib/errors.ts';
  import Dialog from '../../common/Dialog.svelte';
  import { type Choice, switchLearner } from '../../learners/switch-learner.ts';
  import { useFeatures } from '../../state/features.ts';
  import { learner } from '../../state/learner.svelte.ts';
  import type { LessonSession } from '../session/session.svelte.ts';
  import { classLinkOf } from './class-link.svelte.ts';
  import JoinAs from './JoinAs.svelte';

  let { session }: { session: LessonSession } = $props();
  const { files } = useFeatures();
  // svelte-ignore state_referenced_locally
  const link = classLinkOf(session);
  let code = $state('');

  /** In sessionStorage: the code and the name of someone who has agreed to join, until their page has loaded. */
  const joiningKey = 'drydock-joining';

  onMount(() => {
    const readInvitation = () => {
      const invited = /^#class=([a-z0-9]+)$/i.exec(location.hash)?.[1]?.toLowerCase();
      if (!invited) return;
      code = invited;
      const hasAgreed = attempt(() => sessionStorage.getItem(joiningKey)) === `${code} ${learner.name}`;
      attempt(() => sessionStorage.removeItem(joiningKey));
      if (hasAgreed) join();
    };
    readInvitation();
    link.start();
    addEventListener('hashchange', readInvitation);
    return () => removeEventListener('hashchange', readInvitation);
  });

  /** The link stays in the URL until it is answered, so that a reload asks again. */
  function close() {
    code = '';
    if (location.hash.startsWith('#class=')) history.replaceState(null, '', location.pathname + location.search);
  }

  function join() {
    link.join(code);
    close();
    session.showOverview();
  }

  function joinAs(choice: Choice) {
    attempt(() => sessionStorage.setItem(joiningKey, `${code} ${choice.name}`));
    return switchLearner(files, choice, `#class=${code}`);
  }
</script>

{#if code}
  <Dialog title="Join the class?" width={500} onclose={close}>
    <p>
      Your teacher’s computer will store your name, a random ID, which tasks you passed, how long you took, where you
      used Show me, and how you answered the questions. No other data is sent, and other students cannot see your
      progress.
    </p>
    <JoinAs onstay={join} onchoose={joinAs} />
  </Dialog>
{/if}

<style>
  p {
    color: var(--ink-2);
  }
</style>

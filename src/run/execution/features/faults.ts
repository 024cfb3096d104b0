import { hasEnoughUnderFaults } from '../../../checkers/evidence/evidence.js';
import { majority } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { isFileOperation } from '../../../core/ports/file-operations.js';
import { awaitsLeaderChange } from '../../checks/run-checkers.js';
import type { Testbed } from '../../cluster/testbed.js';
import { episodeStopRule } from '../../context/episode-stop-rule.js';
import type { DataLossCheck } from '../../faults/audit/audit.js';
import { EventWaiter } from '../../faults/awaited-events.js';
import { EpisodePlayer } from '../../faults/episodes.js';
import { MajorityFirstHealer } from '../../faults/majority-first.js';
import { NemesisRounds } from '../../faults/nemesis-rounds.js';
import { playFaults } from '../../faults/play-schedule.js';
import { ScenarioPlayer } from '../../faults/scenario-player.js';
import type { ScheduleWatch } from '../../faults/schedule-watch.js';
import type { ScriptPlayer } from '../../faults/steps/player.js';
import type { TwinClientGate } from '../../faults/twin-client-gate.js';
import { untilCaughtUp } from '../../faults/until-caught-up.js';
import type { Clients } from '../../load/clients.js';
import type { EpisodeLoad } from '../../load/episode-load.js';
import type { LoadAroundFaults } from '../../load/fault-load.js';
import type { PlannedNemesis } from '../../plan/plan-nemesis.js';
import { endsAtStandstill } from './early-end.js';
import type { ThreadPauses } from './thread-pauses.js';

/** The features that take part in faults. Each is undefined in a run without it. */
interface Partners extends ThreadPauses {
  readonly faultLoad: LoadAroundFaults | undefined;
  readonly episodeLoad: EpisodeLoad | undefined;
  readonly scripts: ScriptPlayer | undefined;
  readonly audit: DataLossCheck | undefined;
  readonly meetings: TwinClientGate | undefined;
  readonly watch: ScheduleWatch | undefined;
}

/** Starts the rounds and the scripted scenarios of these nemeses. Steps with `after=rounds` also wait for `episodes`. */
type Play = (nemeses: readonly PlannedNemesis[], untilUs: Micros, episodes?: Promise<void>) => Promise<unknown>[];

/** Returns the function that starts the run's timed faults, or else its nemeses or scripts. */
export function addFaults(testbed: Testbed, clients: Clients, partners: Partners): () => Promise<unknown>[] {
  const { run, clock, injector, faultContext } = testbed;
  const { schedule } = run.plan.options;
  run.hooks.add({
    isChangeHopeless: (askedUs) => {
      const nowUs = clock.nowUs();
      const calmUs = injector.inForce().length > 0 ? nowUs : injector.calmFromUs;
      return run.liveness.membership?.isHopeless(Math.max(askedUs, calmUs), nowUs) ?? false;
    },
  });
  if (schedule && !schedule.scripts)
    return () => [playFaults(schedule.faults, { ...faultContext, endUs: testbed.loadEndUs, watch: partners.watch })];
  const play = addNemeses(testbed, clients, partners);
  const throughout = run.plan.nemeses.filter(({ episode }) => episode === undefined);
  return () =>
    play(throughout, testbed.loadEndUs, partners.faultLoad && playEpisodes(testbed, clients, partners, play));
}

function addNemeses(
  { run, clock, injector, poller, faultContext }: Testbed,
  clients: Clients,
  partners: Partners,
): Play {
  const { plan, liveness, random } = run;
  const { faultLoad, audit } = partners;
  const context = { ...faultContext, hasEvidence: () => hasEnoughUnderFaults(run.counts, awaitsLeaderChange(plan)) };
  const majorityFirst =
    liveness.healedMajority &&
    new MajorityFirstHealer({
      ...context,
      random: random.fork('majority'),
      judge: liveness.healedMajority,
      cluster: liveness.quorumRule,
      load: clients.load,
      leader: () => poller.leader() ?? poller.lastLeader,
    });
  const rounds = new NemesisRounds(
    {
      ...context,
      ...partners,
      majorityFirst,
      random: random.fork('nemesis'),
      events: new EventWaiter({
        ...context,
        outstanding: () => clients.load().outstandingOperations,
        electionsMs: clients.electionsMs,
        hold: (durationUs) => injector.hold(durationUs),
      }),
      beforeFault: faultLoad && (() => faultLoad.beforeFault()),
      beforeHeal: audit && ((healed) => audit.reads.beforeHeal(healed)),
    },
    injector,
  );
  const { steadiness, byzantine, quorum } = liveness.limits;
  const isPromised = steadiness || byzantine || quorum > majority(plan.options.nodes);
  const scenarios = new ScenarioPlayer(
    {
      ...context,
      random: random.fork('sequences'),
      aim: partners.aim,
      scripts: partners.scripts,
      recoveryMs: plan.options.recoveryMs,
      startTimeoutMs: plan.options.startTimeoutMs,
      awaitsVerdict: () => liveness.healedMajority?.awaits(clock.nowUs()) === 'service',
      expectsService: () => liveness.expectsService,
      quorum: isPromised ? quorum : undefined,
      renewKeys: () => run.workload.renewKeys?.(),
      leaders: () => poller.leaders(),
      leaderAmong: (nodes, sinceUs) => poller.leaderAmong(nodes, sinceUs),
      // Other workloads keep leases or locks alive, which takes their steady load.
      nextLeader: audit && run.workload.readsOf && ((election) => audit.successors.next(election)),
      electionsMs: clients.electionsMs,
      withholdsUpdates: () => partners.episodeLoad?.withholdsUpdates === true,
      probing: faultLoad && ((waiting) => faultLoad.probing(waiting)),
    },
    injector,
    rounds,
  );
  run.progress.steps = scenarios.progress;
  run.hooks.add({
    onOutcome: (operation, answer, invokedUs) => scenarios.onOutcome(operation, answer, invokedUs),
    prolongsLoad: () => majorityFirst !== undefined,
  });
  return (nemeses, untilUs, episodes) => {
    majorityFirst?.expect(nemeses);
    const repeating = nemeses.filter(({ after }) => after === undefined);
    const steps = nemeses.filter(({ after }) => after !== undefined);
    const own = rounds.run(repeating, untilUs);
    const all = episodes ? Promise.all([own, episodes]) : own;
    return [all, scenarios.run(steps, all)];
  };
}

function playEpisodes(
  testbed: Testbed,
  clients: Clients,
  { faultLoad, audit, episodeLoad }: Partners,
  play: Play,
): Promise<void> {
  const { run, cluster, clock, injector, poller } = testbed;
  const { plan, environment, signal } = run;
  const systemCalls = (): number => Number.parseInt(cluster.systemCalls?.() ?? '0', 10);
  const isWithinLimits = episodeStopRule(run.cutOff.limits.episodes);
  const hasLeader = poller.leader() !== undefined;
  const episodes = new EpisodePlayer(plan.nemeses, {
    clock,
    audit,
    episodeLoad,
    recovery: clients.recovery,
    recoveryMs: plan.options.recoveryMs,
    play: (nemeses, untilUs) => Promise.all(play(nemeses, untilUs)),
    isInOrder: (sinceUs) => !hasLeader || poller.hasLeaderSince(sinceUs),
    untilCaughtUp: () =>
      injector.hasLostNode && testbed.restarts
        ? testbed.restarts.untilDone().then(() => untilCaughtUp(testbed))
        : untilCaughtUp(testbed),
    addOperation: () => faultLoad?.add(1),
    onReady: () => environment.onEpisodesBegin?.(clock.nowUs(), systemCalls()),
    mayGoOn: () => {
      testbed.restarts?.forgetCrashes();
      environment.onEpisodeEnd?.(clock.nowUs(), Object.fromEntries(run.counts.faults), systemCalls());
      if (signal.aborted || run.hooks.ask('endsEpisodes').includes(true)) return false;
      if (run.hasGuests && run.liveness.catchUp?.underLoad?.anomalies.length) return false;
      return !injector.hasLostNode && !endsAtStandstill(run) && isWithinLimits();
    },
  });
  run.progress.steps = episodes.progress;
  run.hooks.add({
    recordFields: () => ({ episodeStartsUs: episodes.startsUs }),
    playedOptions: () => {
      if (plan.options.schedule) return {};
      const played = plan.options.nemeses.filter((each) => !episodes.leftOut.some(({ spec }) => spec === each));
      const awaitsFiles = played.some(({ options }) => isFileOperation(options.at));
      return { nemeses: played, triedFiles: awaitsFiles ? plan.options.triedFiles : undefined };
    },
  });
  return episodes.run();
}

import type { Micros } from '../../core/kernel/units.js';
import type { SimNode } from './node.js';
import type { World } from './world.js';

interface Effect {
  readonly atUs: Micros;
  readonly happen: () => void;
  readonly undo: (() => void) | undefined;
}

const NOTHING = () => {};

/**
 * The time of a guest's process. The simulator cannot stop a guest in the middle of a turn. So the guest runs ahead of
 * the simulator's time (the world), and its actions are deferred until the world catches up. If the process is killed
 * before then, the remaining actions are dropped or undone. This lets a crash fall between any two writes, or during a
 * sync.
 */
export class ProcessTime {
  /** The world's time that the process has reached. */
  reachedUs: Micros;
  private effects: Effect[] = [];
  private next = 0;
  private wantsTurn = false;
  /** Whether a world event is scheduled for this process, or the process is handling one. */
  private isBusy = false;
  private isOver = false;

  constructor(
    private readonly world: World,
    private readonly node: Pick<SimNode, 'deliver'>,
    private readonly turn: () => void,
  ) {
    this.reachedUs = world.nowUs;
  }

  /** How far the process has run ahead of the world. */
  get aheadUs(): Micros {
    return this.reachedUs - this.world.nowUs;
  }

  get hasEnded(): boolean {
    return this.isOver;
  }

  /** The number of deferred effects that the world has not reached yet. */
  get deferred(): number {
    return this.effects.length - this.next;
  }

  /** Advances the process's time by `us`. */
  spend(us: Micros): void {
    this.reachedUs += us;
  }

  /**
   * Defers an effect until the world has reached the process's present time, or longer if the process is paused.
   *
   * @param happen applies the effect; effects happen in the order of these calls
   * @param undo called instead if the process dies first; effects are undone in reverse order
   */
  defer(happen: () => void, undo?: () => void): void {
    if (this.isOver) return;
    this.effects.push({ atUs: this.reachedUs, happen, undo });
    this.schedule();
  }

  /** Calls `undo` if the process dies before the world has reached its present time. */
  undoIfKilled(undo: () => void): void {
    this.defer(NOTHING, undo);
  }

  /** Calls `happen` and gives the process a turn, `us` after its current time, unless it has died by then. */
  after(us: Micros, happen: () => void): void {
    const { world } = this;
    const arrive = () => {
      if (this.isOver) return;
      happen();
      this.wake();
    };
    this.defer(() => world.at(world.nowUs + us, { happen: arrive }));
  }

  /** Gives the process a turn as soon as it can take one. Does nothing if it is dead. */
  wake(): void {
    this.wantsTurn = true;
    this.schedule();
  }

  /** Call when the process has died. Undoes its deferred effects. */
  end(): void {
    this.isOver = true;
    for (const { undo } of this.effects.splice(this.next).reverse()) undo?.();
  }

  /** Called by the world when this process's event is due. */
  happen(): void {
    if (!this.isOver) this.node.deliver(this);
  }

  /** Called when the event is delivered, which waits until the process is not paused. */
  handle(): void {
    const { nowUs } = this.world;
    for (let due = this.effects[this.next]; due && due.atUs <= nowUs; due = this.effects[this.next]) {
      this.next++;
      due.happen();
    }
    if (this.deferred === 0) {
      this.effects = [];
      this.next = 0;
      if (this.wantsTurn && this.reachedUs <= nowUs && !this.isOver) {
        this.wantsTurn = false;
        this.reachedUs = nowUs;
        this.turn();
      }
    }
    this.isBusy = false;
    this.schedule();
  }

  private schedule(): void {
    if (this.isBusy || this.isOver || (this.deferred === 0 && !this.wantsTurn)) return;
    this.isBusy = true;
    this.world.at(Math.max(this.world.nowUs, this.effects[this.next]?.atUs ?? this.reachedUs), this);
  }
}

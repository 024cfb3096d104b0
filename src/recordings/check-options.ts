import type { Catalogue } from '../catalogue/catalogue.js';
import type { IsolationLevel } from '../contracts/isolation.js';
import type { Value } from '../history/events.js';
import type { DialectOptions } from '../history/importers/dialects.js';
import type { HistoryFormat } from '../history/importers/formats.js';
import type { ModelName } from './history-models.js';

/** An option that has no effect on the history is named in the result's notes. */
export interface CheckOptions {
  /** Model to judge the operations by. Default: the run's own checkers, or the model that the operations suggest. */
  readonly model?: ModelName;
  /** Initial value of the objects. */
  readonly initial?: Value;
  /** Isolation level that the transactions must satisfy. Default: that of the run, or strict serializability. */
  readonly isolation?: IsolationLevel;
  /** Format of the file. Default: recognized by its first lines. */
  readonly format?: HistoryFormat;
  /** How to interpret details that another tool's history does not state. */
  readonly dialect?: DialectOptions;
  readonly budgetMs: number;
  /** Needed only for a run's folder. A function defers the loading of plugins, which takes long, until then. */
  readonly catalogue: Catalogue | (() => Promise<Catalogue>);
}

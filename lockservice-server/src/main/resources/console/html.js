// Binds htm's templates to Preact, and exports the parts of Preact that the pages use.

import htm from './htm.js';
import {h} from './preact.js';

export {render} from './preact.js';
export {useEffect, useLayoutEffect, useMemo, useRef, useState} from './hooks.js';

export const html = htm.bind(h);

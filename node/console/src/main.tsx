// SPDX-License-Identifier: Apache-2.0
import { render } from 'preact';
import 'uplot/dist/uPlot.min.css';
import { Console } from './view/Console';
import './style.css';

render(<Console />, document.getElementById('page')!);

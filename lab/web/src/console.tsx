// SPDX-License-Identifier: Apache-2.0
import { render } from 'preact';
import { Console } from './view/console/Console';
import './style.css';

render(<Console />, document.getElementById('page')!);

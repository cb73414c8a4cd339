// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
)

type bar struct {
	label string
	ratio float64
}

// drawRatios writes a horizontal bar chart with a reference line at a ratio of 1. The file extension selects the image format.
func drawRatios(path, title string, bars []bar) error {
	var names []string
	var values plotter.Values
	var numbers plotter.XYLabels
	for _, b := range slices.Backward(bars) { // the Y axis starts at the bottom
		numbers.XYs = append(numbers.XYs, plotter.XY{X: b.ratio, Y: float64(len(values))})
		numbers.Labels = append(numbers.Labels, digits(b.ratio))
		names, values = append(names, b.label), append(values, b.ratio)
	}
	chart, err := plotter.NewBarChart(values, vg.Points(12))
	if err != nil {
		return err
	}
	chart.Horizontal, chart.Color, chart.LineStyle.Width = true, color.RGBA{G: 0x72, B: 0xb2, A: 0xff}, 0
	labels, err := plotter.NewLabels(numbers)
	if err != nil {
		return err
	}
	labels.Offset = vg.Point{X: 4, Y: -3}
	for i := range labels.TextStyle {
		labels.TextStyle[i].Font = sans(9)
	}
	reference, err := plotter.NewLine(plotter.XYs{{X: 1, Y: -0.5}, {X: 1, Y: float64(len(bars)) - 0.5}})
	if err != nil {
		return err
	}
	reference.Dashes = []vg.Length{3, 3}

	p := plot.New()
	p.Add(chart, labels, reference)
	p.NominalY(names...)
	p.Y.Label.Text = " " // a left margin, in case the viewer substitutes a wider font
	p.Title.Text, p.Title.Padding, p.X.Max = title, 8, p.X.Max*1.05
	p.Title.TextStyle.Font, p.X.Tick.Label.Font, p.Y.Tick.Label.Font = sans(12), sans(9), sans(10)
	return p.Save(20*vg.Centimeter, vg.Points(float64(50+19*len(bars))), path)
}

func sans(size float64) font.Font {
	return font.Font{Typeface: "Liberation", Variant: "Sans", Size: vg.Points(size)}
}
